CREATE TABLE accounts (
  id INT PRIMARY KEY,
  balance INT NOT NULL DEFAULT 0,
  profile JSON NOT NULL,
  tier VARCHAR(10) AS (profile->>'$.tier'),
  active BIT(1) NOT NULL DEFAULT b'1',
  KEY (tier)
);
CREATE TABLE transfers (
  id INT PRIMARY KEY,
  account_id INT NOT NULL,
  note VARCHAR(100) NOT NULL,
  details JSON NOT NULL,
  created_at DATETIME(3) NOT NULL,
  FOREIGN KEY (account_id) REFERENCES accounts (id)
);
