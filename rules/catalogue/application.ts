import { declareRules } from '../rule.ts';

/** The rules of the simulation come first: if one of them is unknown, it explains the rest. */
export const APPLICATION_RULES = declareRules(
  { when: 'end', component: 'application' },
  {
    'app.sql': {
      text: 'Wavetank simulates every statement that the application sent',
      unit: 'statement',
      when: 'event',
    },
    'app.repeatable': {
      text: 'the application used no real I/O that the seed does not control',
      unit: 'process',
      when: 'event',
    },
    'app.no-crash': {
      text: 'no instance exits, or has an uncaught exception or rejection',
      unit: 'process',
      when: 'event',
    },
    'app.answers': {
      text: 'every request returns or throws, at the latest 5 min after the last fault',
      unit: 'request',
    },
    'app.recovers': {
      text: 'every client, and every kind of request on every instance, works again within 5 min after the last fault',
      unit: 'client',
    },
    'app.no-leaked-connection': {
      text: 'every connection of a request is released or closed',
      unit: 'connection',
    },
    'app.no-open-transaction': {
      text: 'no transaction stays open after the last request',
      unit: 'transaction',
    },
    'app.no-nested-begin': {
      text: 'no BEGIN is sent inside a transaction, which would commit it',
      unit: 'transaction',
      when: 'event',
    },
    'app.sql-succeeds': {
      text: 'the requests send SQL, and no statement fails every time',
      unit: 'distinct statement',
    },
    'app.check': {
      text: "the application's own check of its rows and its history passes",
      unit: 'request',
    },
  },
);
