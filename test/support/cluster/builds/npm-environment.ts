/**
 * Provides the environment for running npm in tests. It restores the machine's extra CA certificates, which scripts/test.js hides from the programs
 * under test, because npm may need them to reach its registry.
 */

const { TAA_TEST_EXTRA_CA_CERTS: roots } = process.env;

export const npmEnvironment: NodeJS.ProcessEnv = {
  ...process.env,
  ...(roots === undefined ? {} : { NODE_EXTRA_CA_CERTS: roots }),
};
