CREATE TABLE `accounts` (
	`id` int NOT NULL,
	`balance` int NOT NULL DEFAULT 0,
	`profile` json NOT NULL,
	CONSTRAINT `accounts_id` PRIMARY KEY(`id`)
);
--> statement-breakpoint
CREATE TABLE `transfers` (
	`id` int NOT NULL,
	`account_id` int NOT NULL,
	`note` varchar(100) NOT NULL,
	`details` json NOT NULL,
	`created_at` datetime(3) NOT NULL,
	CONSTRAINT `transfers_id` PRIMARY KEY(`id`)
);
--> statement-breakpoint
ALTER TABLE `transfers` ADD CONSTRAINT `transfers_account_id_accounts_id_fk` FOREIGN KEY (`account_id`) REFERENCES `accounts`(`id`) ON DELETE no action ON UPDATE no action;
