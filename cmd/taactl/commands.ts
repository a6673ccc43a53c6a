/**
 * Loads the commands of taactl on demand, by their first word: `taactl WORD` is declared in commands/WORD/index.ts. Loading every command
 * would take longer than most commands take to run.
 */

import type { Command } from './cli/options.js';

type Loaders = Readonly<Record<string, () => Promise<Command>>>;

/** By task, in the order of --help. */
const commandGroups: Readonly<Record<string, Loaders>> = {
  'Watch the cluster': {
    status: async () => (await import('./commands/status/index.js')).statusCommand,
    doctor: async () => (await import('./commands/doctor/index.js')).doctorCommand,
    console: async () => (await import('./commands/console/index.js')).consoleCommand,
    clock: async () => (await import('./commands/clock/index.js')).clockCommands,
  },
  'Serve TSAs and subscribers': {
    client: async () => (await import('./commands/client/index.js')).clientCommands,
    subscriber: async () => (await import('./commands/subscriber/index.js')).subscriberCommands,
    notice: async () => (await import('./commands/notice/index.js')).noticeCommands,
    report: async () => (await import('./commands/report/index.js')).reportCommands,
    service: async () => (await import('./commands/service/index.js')).serviceCommands,
    coverage: async () => (await import('./commands/coverage/index.js')).coverageCommands,
  },
  'Check and keep evidence': {
    check: async () => (await import('./commands/check/index.js')).checkCommand,
    cert: async () => (await import('./commands/cert/index.js')).certCommands,
    audit: async () => (await import('./commands/audit/index.js')).auditCommands,
    archive: async () => (await import('./commands/archive/index.js')).archiveCommands,
    doubt: async () => (await import('./commands/doubt/index.js')).doubtCommands,
  },
  'Manage sites, people and rules': {
    node: async () => (await import('./commands/node/index.js')).nodeCommands,
    person: async () => (await import('./commands/person/index.js')).personCommands,
    approval: async () => (await import('./commands/approval/index.js')).approvalCommands,
    policy: async () => (await import('./commands/policy/index.js')).policyCommands,
    recovery: async () => (await import('./commands/recovery/index.js')).recoveryCommands,
  },
  'Manage keys and certificates': {
    expiry: async () => (await import('./commands/expiry/index.js')).expiryCommands,
    ca: async () => (await import('./commands/ca/index.js')).caCommands,
    key: async () => (await import('./commands/key/index.js')).keyCommands,
    ceremony: async () => (await import('./commands/ceremony/index.js')).ceremonyCommands,
  },
  'Keep the accreditation': {
    compliance: async () => (await import('./commands/compliance/index.js')).complianceCommands,
    register: async () => (await import('./commands/register/index.js')).registerCommands,
    document: async () => (await import('./commands/document/index.js')).documentCommands,
    practice: async () => (await import('./commands/practice/index.js')).practiceCommands,
    drill: async () => (await import('./commands/drill/index.js')).drillCommands,
  },
  'Set up your shell': {
    completion: async () => (await import('./commands/completion/index.js')).completionCommand,
  },
};

const loaders: Loaders = Object.fromEntries(
  Object.values(commandGroups).flatMap((group) => Object.entries(group)),
);

/** The task under which --help lists a command. */
export const headingOf = (word: string): string | undefined =>
  Object.entries(commandGroups).find(([, group]) => Object.hasOwn(group, word))?.[0];

export const isCommandName = (word: string): boolean => Object.hasOwn(loaders, word);

/** Loads the named command. For an unknown name it loads all, so that the parser can list or suggest them. */
export const loadCommands = (name = ''): Promise<readonly Command[]> =>
  Promise.all(
    Object.entries(loaders)
      .filter(([known]) => known === name || !isCommandName(name))
      .map(([, load]) => load()),
  );
