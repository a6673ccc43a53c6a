/** The commands of taactl by their first word. Loading all of them takes longer than most of them run. */

import type { Command } from './options.js';

/** In the order of --help. */
const loaders: Readonly<Record<string, () => Promise<Command>>> = {
  status: async () => (await import('./status.js')).statusCommand,
  console: async () => (await import('./console.js')).consoleCommand,
  node: async () => (await import('./node.js')).nodeCommands,
  clock: async () => (await import('./clock.js')).clockCommands,
  client: async () => (await import('./client.js')).clientCommands,
  subscriber: async () => (await import('./subscriber.js')).subscriberCommands,
  notice: async () => (await import('./notice.js')).noticeCommands,
  policy: async () => (await import('./policy.js')).policyCommands,
  person: async () => (await import('./person.js')).personCommands,
  key: async () => (await import('./key.js')).keyCommands,
  doubt: async () => (await import('./doubt.js')).doubtCommands,
  approval: async () => (await import('./approval.js')).approvalCommands,
  service: async () => (await import('./service.js')).serviceCommands,
  register: async () => (await import('./register.js')).registerCommands,
  document: async () => (await import('./document.js')).documentCommands,
  practice: async () => (await import('./practice.js')).practiceCommands,
  compliance: async () => (await import('./compliance.js')).complianceCommands,
  recovery: async () => (await import('./recovery.js')).recoveryCommands,
  drill: async () => (await import('./drill.js')).drillCommands,
  report: async () => (await import('./report.js')).reportCommands,
  audit: async () => (await import('./audit.js')).auditCommands,
  cert: async () => (await import('./cert.js')).certCommands,
  ca: async () => (await import('./ca.js')).caCommands,
  completion: async () => (await import('./completion.js')).completionCommand,
};

export const isCommandName = (word: string): boolean => Object.hasOwn(loaders, word);

/** The command of this name; all of them for any other word, which ends in a list or a suggestion. */
export const loadCommands = (name = ''): Promise<readonly Command[]> =>
  Promise.all(
    Object.entries(loaders)
      .filter(([known]) => known === name || !isCommandName(name))
      .map(([, load]) => load()),
  );
