/** The programs under test run without the machine's own roots of trust (scripts/test.js); npm may need them to reach its registry. */

const { TAA_TEST_EXTRA_CA_CERTS: roots } = process.env;

export const npmEnvironment: NodeJS.ProcessEnv = {
  ...process.env,
  ...(roots === undefined ? {} : { NODE_EXTRA_CA_CERTS: roots }),
};
