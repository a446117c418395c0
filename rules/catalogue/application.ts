import { declareRules } from '../rule.ts';

/** The rules of the simulation come first: if one of them is unknown, it explains the rest. */
export const APPLICATION_RULES = declareRules(
  { when: 'end', component: 'application', harm: 'wrong answer' },
  {
    'app.sql': {
      text: 'the application must send only statements that Wavetank simulates',
      unit: 'statement',
      subject: 'app-sql',
      harm: 'broken rule',
      when: 'event',
    },
    'app.repeatable': {
      text: 'the application must use no real I/O that the seed does not control',
      unit: 'process',
      subject: 'app-io',
      harm: 'broken rule',
      when: 'event',
    },
    'app.no-crash': {
      text: 'an instance must not exit, or have an uncaught exception or rejection',
      unit: 'process',
      subject: 'app-crashes',
      harm: 'crash',
      when: 'event',
      harmName: 'a crash of the application',
    },
    'app.answers': {
      text: 'every request must return or throw, at the latest 5 min after the last fault',
      unit: 'request',
      subject: 'app-responses',
      harm: 'no progress',
    },
    'app.recovers': {
      text: 'every client, and every kind of request on every instance, must work again within 5 min after the last fault',
      unit: 'client',
      subject: 'app-recovery',
      harm: 'no progress',
    },
    'app.no-leaked-connection': {
      text: 'every connection of a request must be released or closed',
      unit: 'connection',
      subject: 'app-connections',
      harm: 'leak',
      harmName: 'a leaked connection',
    },
    'app.no-open-transaction': {
      text: 'a transaction must not stay open after the last request',
      unit: 'transaction',
      subject: 'app-transactions',
      harm: 'leak',
      harmName: 'a leaked transaction',
    },
    'app.no-nested-begin': {
      text: 'BEGIN must not be sent inside a transaction, which would commit it',
      unit: 'transaction',
      subject: 'app-transactions',
      harm: 'broken rule',
      when: 'event',
    },
    'app.sql-succeeds': {
      text: 'the requests must send SQL, and a statement must not fail every time',
      unit: 'distinct statement',
      subject: 'app-sql',
      harm: 'no progress',
    },
    'app.check': {
      text: "the application's own check of its rows and its history must pass",
      unit: 'request',
      subject: 'app-check',
    },
  },
);
