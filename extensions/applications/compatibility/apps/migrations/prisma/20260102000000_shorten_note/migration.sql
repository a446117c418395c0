-- AlterTable
ALTER TABLE `transfers` MODIFY `note` VARCHAR(20) NOT NULL;
