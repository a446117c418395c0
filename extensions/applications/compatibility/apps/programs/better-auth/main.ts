import { betterAuth } from 'better-auth';
import { getMigrations } from 'better-auth/db/migration';
import { organization } from 'better-auth/plugins';
import { createPool } from 'mysql2/promise';
import { DATABASE_URL } from '../database.ts';

const auth = betterAuth({
  database: createPool({ uri: DATABASE_URL, timezone: 'Z' }),
  baseURL: 'http://127.0.0.1',
  secret: 'not a secret, but as long as the package wants it',
  telemetry: { enabled: false },
  // scrypt would take most of the run's CPU time.
  emailAndPassword: { enabled: true, password: { hash: async (password) => password } },
  plugins: [organization()],
});

export async function createTables(): Promise<void> {
  await (await getMigrations(auth.options)).runMigrations();
}

/** Signs a user up, who then creates an organization. */
export async function found(name: string): Promise<void> {
  const { user } = await auth.api.signUpEmail({
    body: { name, email: `${name}@example.com`, password: 'not a password' },
  });
  await auth.api.createOrganization({ body: { name, slug: name, userId: user.id } });
}
