/** The compliance table as JSON, for `taactl compliance status -o json` and for exports. */

import { posixLabel } from '#base/calendar.js';
import { colourAt, countOf, greenBy, rowsOf, type Table } from './table.js';

export const jsonOf = (table: Table) => ({
  scheme: table.title,
  cluster: table.cluster,
  laboratory: table.laboratory,
  time: table.time > 0 ? posixLabel(table.time) : null,
  size: String(table.size),
  sites: table.sites,
  counts: { green: countOf(table, 'green'), amber: countOf(table, 'amber'), red: countOf(table, 'red') },
  greenByBasis: {
    observed: greenBy(table, 'observed'),
    signed: greenBy(table, 'signed'),
    declared: greenBy(table, 'declared'),
  },
  rows: rowsOf(table).map((row) => ({
    id: row.id,
    number: row.number,
    title: row.title,
    checked: row.scope?.checked ?? null,
    leftToExaminer: row.scope?.left ?? null,
    software: row.software,
    colour: row.colour,
    basis: row.basis,
    sites: Object.fromEntries(table.sites.map((site) => [site, colourAt(row, site)])),
    findings: row.findings.map(({ colour, site, says, basis, signers, records, entries, remedy }) => ({
      colour,
      site,
      says,
      basis,
      signers,
      records: records.map(String),
      entries,
      remedy,
    })),
  })),
});
