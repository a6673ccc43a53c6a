/** The commands of `taa-agent`, for its help and its manual page. */

import { helpAndVersion, simpleCommand, type ProgramDescription } from '../shared/help/description.js';

const JOINING = 'Join a TAA';
const RUNNING = 'Run the agent';

export const agent: ProgramDescription = {
  name: 'taa-agent',
  words: [],
  synopsis: '<command>',
  summary: 'Have the clock of a TSA audited, and stop the TSA when it must not issue',
  details:
    'The agent runs beside a time-stamping authority (TSA), and connects it to a Time Assessment Authority (TAA).',
  positionals: [],
  options: [
    {
      name: 'config',
      value: 'FILE',
      heading: 'General flags',
      describe: 'configuration file; default: /etc/taa-agent/agent.yaml, if it exists',
    },
    {
      name: 'directory',
      value: 'DIR',
      heading: 'General flags',
      describe: 'directory of the key and the receipts; default: /var/lib/taa-agent',
    },
    ...helpAndVersion,
  ],
  examples: [
    '# Write a request, and send it to the operator of the TAA\ntaa-agent request --name tsa-1 --unit unit.crt --out tsa.csr',
    "# Install the operator's answer\ntaa-agent enrol tsa-1.enrolment --genesis-hash HASH",
    '# Start the audits\ntaa-agent run',
  ],
  commands: [
    simpleCommand('request', {
      heading: JOINING,
      summary: 'Create the key of this TSA, and a request for the operator of the TAA',
      options: [
        { name: 'name', value: 'NAME', isRequired: true, describe: 'name of this TSA, e.g. tsa-1' },
        {
          name: 'unit',
          value: 'FILE',
          describe: 'certificate with which the TSA signs tokens, or - for standard input; may be repeated',
        },
        {
          name: 'out',
          value: 'FILE',
          describe:
            'also write the request to this file, which everybody may read, or with - to standard output',
        },
      ],
      examples: ['taa-agent request --name tsa-1 --unit unit.crt --out tsa.csr'],
    }),
    simpleCommand('enrol', {
      heading: JOINING,
      summary: 'Install the file with which the operator has answered the request',
      synopsis: '<file>',
      positionals: [
        { name: 'file', value: 'FILE', describe: "the operator's answer, or - for standard input" },
      ],
      options: [
        {
          name: 'genesis-hash',
          value: 'HEX',
          describe: "the TAA's fingerprint; any other genesis is refused",
        },
      ],
      examples: ['taa-agent enrol tsa-1.enrolment --genesis-hash "$GENESIS_HASH"'],
    }),
    simpleCommand('announce', {
      heading: JOINING,
      summary: 'Ask the TAA to register the next certificate with which the TSA signs tokens',
      synopsis: '<files..>',
      positionals: [
        {
          name: 'files',
          value: 'FILE',
          describe: 'certificates of the new time-stamping units, or - for standard input',
        },
      ],
      examples: ['taa-agent announce next-unit.crt'],
    }),
    simpleCommand('check', {
      heading: RUNNING,
      summary: "Check the agent's files, the host and today's tokens",
      details: 'The exit code is 1 if something is wrong.',
      options: [
        {
          name: 'next-start',
          value: null,
          describe: "only say whether chrony's file or the TSA's signer would stop tokens after a restart",
        },
      ],
      examples: ['taa-agent check', 'taa-agent check --next-start'],
    }),
    simpleCommand('run', {
      heading: RUNNING,
      summary: 'Run the agent until it is stopped',
      examples: ['taa-agent run'],
    }),
    simpleCommand('close', {
      heading: RUNNING,
      summary: 'Close every output after the agent has ended, so that the TSA cannot issue',
      examples: ['taa-agent close'],
    }),
  ],
  exitCodes: { 0: 'ok', 1: 'failed', 2: 'wrong usage' },
};
