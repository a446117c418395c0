ALTER TABLE `transfers` MODIFY COLUMN `note` varchar(20) NOT NULL;
