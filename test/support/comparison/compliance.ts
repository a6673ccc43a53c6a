/** Has the working tree and a release each compute the status of every row of the compliance table, for every scheme of accreditation criteria. */

import { Story } from '../reporting/compliance/story.js';
import { complianceStories } from './compliance-stories.js';
import { differingFields, type Comparison, type RowDifference, type RowResult } from './difference.js';
import type { Program, Programs } from './program.js';

const DOCUMENT_BYTES = 50_000;

export async function compareTables(programs: Programs, replay: string): Promise<Comparison> {
  const verdicts: string[] = [];
  const differences: RowDifference[] = [];
  for (const [title, tell] of Object.entries(complianceStories)) {
    const story = new Story();
    tell(story);
    const ofRelease = await colourRows(programs.released, story);
    const ofTree = await colourRows(programs.current, story);
    for (const row of new Set([...ofRelease.keys(), ...ofTree.keys()])) {
      const released = ofRelease.get(row) ?? { colour: 'absent' };
      const current = ofTree.get(row) ?? { colour: 'absent' };
      verdicts.push(current.colour);
      const fields = differingFields(released, current);
      if (fields.length > 0)
        differences.push({ subject: 'row', replay, story: title, row, fields, released, current });
    }
  }
  return { verdicts, differences };
}

/** @returns by the scheme and the number of the row, such as `japan-taa O1.1` */
async function colourRows({ compliance }: Program, story: Story): Promise<ReadonlyMap<string, RowResult>> {
  const { find } = await story.look();
  const facts = compliance.facts.factsOf(story.cluster.stateMachine, false, () => DOCUMENT_BYTES);
  const colours = new Map<string, RowResult>();
  for (const [name, scheme] of Object.entries(compliance.schemes.schemes)) {
    const table = await compliance.gather.gatherTable(scheme, facts, find);
    for (const { id, colour } of compliance.table.rowsOf(table)) colours.set(`${name} ${id}`, { colour });
  }
  return colours;
}
