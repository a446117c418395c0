import express from 'express';
import mysqlStore from 'express-mysql-session';
import session from 'express-session';
import { CONNECTION } from '../database.ts';

declare module 'express-session' {
  interface SessionData {
    visit: number;
  }
}

const store = new (mysqlStore(session as never))(CONNECTION);
await store.onReady();

express()
  .use(session({ store, secret: 'not a secret', resave: false, saveUninitialized: false }))
  .post('/visits/:id', (request, response) => {
    request.session.visit = Number(request.params.id);
    response.sendStatus(204);
  })
  .listen(3000, '127.0.0.1');
