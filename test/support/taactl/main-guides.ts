/** Lists the guides that most readers meet first, below docs/guides and docs/ja. Their wording and their samples follow the strictest rules. */
export const mainGuides = [
  'concepts.md',
  'tutorial.md',
  'operator.md',
  'routine.md',
  'service.md',
  'people.md',
  'backup.md',
  'upgrading.md',
  'tsa/joining.md',
  'tsa/agent.md',
  'audit/documents.md',
] as const;
