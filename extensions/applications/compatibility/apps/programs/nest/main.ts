import 'reflect-metadata';
import { Controller, Module, Param, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { InjectDataSource, TypeOrmModule } from '@nestjs/typeorm';
import { Column, type DataSource, Entity, PrimaryColumn } from 'typeorm';
import { DATABASE_URL } from '../database.ts';

@Entity()
class Ticket {
  @PrimaryColumn('int') id = 0;
  @Column('int') seat = 0;
}

@Controller('tickets')
class Tickets {
  constructor(@InjectDataSource() private readonly source: DataSource) {}

  @Post(':id')
  async sell(@Param('id') id: string): Promise<void> {
    await this.source.transaction(async (manager) => {
      await manager.insert(Ticket, { id: Number(id), seat: await manager.count(Ticket) });
    });
  }
}

const isMigration = process.argv.includes('--migrate');
const database = TypeOrmModule.forRoot({
  type: 'mysql',
  url: DATABASE_URL,
  entities: [Ticket],
  synchronize: isMigration,
});

@Module({ imports: [database], controllers: [Tickets] })
class BoxOffice {}

const application = await NestFactory.create(BoxOffice);
if (isMigration) await application.close();
else await application.listen(3000, '127.0.0.1');
