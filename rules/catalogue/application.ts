import { declareRules } from '../rule.ts';

/** The rules of the simulation come first: if one of them is unknown, it explains the rest. */
export const APPLICATION_RULES = declareRules(
  { when: 'end', component: 'application', harm: 'wrong answer' },
  {
    'app.sql': {
      text: 'Wavetank simulates every statement that the application sent',
      unit: 'statement',
      subject: 'app-sql',
      harm: 'broken rule',
      when: 'event',
    },
    'app.repeatable': {
      text: 'the application used no real I/O that the seed does not control',
      unit: 'process',
      subject: 'app-io',
      harm: 'broken rule',
      when: 'event',
    },
    'app.no-crash': {
      text: 'no instance exits, or has an uncaught exception or rejection',
      unit: 'process',
      subject: 'app-crashes',
      harm: 'crash',
      when: 'event',
    },
    'app.answers': {
      text: 'every request returns or throws, at the latest 5 min after the last fault',
      unit: 'request',
      subject: 'app-responses',
      harm: 'no progress',
    },
    'app.recovers': {
      text: 'every client, and every kind of request on every instance, works again within 5 min after the last fault',
      unit: 'client',
      subject: 'app-recovery',
      harm: 'no progress',
    },
    'app.no-leaked-connection': {
      text: 'every connection of a request is released or closed',
      unit: 'connection',
      subject: 'app-connections',
      harm: 'leak',
    },
    'app.no-open-transaction': {
      text: 'no transaction stays open after the last request',
      unit: 'transaction',
      subject: 'app-transactions',
      harm: 'leak',
    },
    'app.no-nested-begin': {
      text: 'no BEGIN is sent inside a transaction, which would commit it',
      unit: 'transaction',
      subject: 'app-transactions',
      harm: 'broken rule',
      when: 'event',
    },
    'app.sql-succeeds': {
      text: 'the requests send SQL, and no statement fails every time',
      unit: 'distinct statement',
      subject: 'app-sql',
      harm: 'no progress',
    },
    'app.check': {
      text: "the application's own check of its rows and its history passes",
      unit: 'request',
      subject: 'app-check',
    },
  },
);
