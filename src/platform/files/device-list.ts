/**
 * Parses a hand-written list of devices: one name per line, several on a line, or a spreadsheet with a column of names. Only complete names
 * and ids match, because such a list permits something to the devices on it, and a partial match could include an unintended device.
 */

import { readTable, TableError, type TableRow } from './written-table.js';

/** Titles of the column that holds the devices. */
const TITLES =
  /^(?:(?:device|client|tsa)s?(?: ?(?:name|id))?|name|id|identity|(?:機器|装置|デバイス|tsa)(?:名|id)?|名前|名称)$/;
/** A cell that suggests that its row should be excluded. */
const DENIAL = /^(?:no|n|false|ng|x|×|✕|✗|否|不可|いいえ|保留|停止|hold|held|stop|stopped)$/;
/** Bullets and numbers in front of an item. */
const MARKER = /^(?:[-*•・●○□■]\s*|\(?\d+[.)]\s+|\(\d+\))/;

export const normaliseName = (text: string): string => text.normalize('NFKC').trim().toLowerCase();

/** Word processors and Japanese input methods replace the hyphen. */
const withHyphens = (name: string): string => name.replace(/[\p{Pd}−ー]/gu, '-');

/** Splits typed text into normaliseName device names. */
export const namesIn = (text: string): string[] =>
  normaliseName(text.replace(/[#＃].*/, ''))
    .replace(MARKER, '')
    .split(/[\s,;、]+/)
    .filter((name) => name !== '')
    .map(withHyphens);

/**
 * @param find the device with this whole name or id
 * @returns each device once, in the order of the list
 * @throws TableError for anything in it that is no device, and for an empty list
 */
export function readDeviceList<Device>(list: string, find: (name: string) => Device | undefined): Device[] {
  const isTitle = (cell: string): boolean =>
    TITLES.test(normaliseName(cell)) && find(normaliseName(cell)) === undefined;
  const rows = withoutComments(readTable(list, (cells) => cells.some(isTitle)));
  const header = rows.findIndex(({ cells }) => cells.some(isTitle));
  const column = rows[header]?.cells.findIndex(isTitle);
  const above = rows.slice(0, Math.max(0, header)).find(({ cells }) => cells.flatMap(namesIn).some(find));
  if (above !== undefined)
    throw new TableError(above.line, 'a device is listed above the column titles; move it below them');
  const devices = rows.slice(header + 1).flatMap(({ line, cells }) => {
    const text = column === undefined ? cells.join(',') : (cells[column] ?? '');
    const denial =
      column === undefined
        ? undefined
        : cells.find((cell, i) => i !== column && DENIAL.test(normaliseName(cell)));
    if (denial !== undefined)
      throw new TableError(
        line,
        `the row says "${denial}", but every row of the list counts; delete the rows that are not meant`,
      );
    return namesIn(text).map((name) => {
      const device = find(name);
      if (device !== undefined) return device;
      throw new TableError(
        line,
        `there is no device "${name}"; write whole names or ids, and give a table a column with the title "device"`,
      );
    });
  });
  if (devices.length === 0) throw new TableError(1, 'the list names no device');
  return [...new Set(devices)];
}

const withoutComments = (rows: readonly TableRow[]): readonly TableRow[] =>
  rows.filter(
    ({ cells: [first = '', ...rest] }) => !/^[#＃]/.test(first) || (first.length === 1 && rest.length > 0),
  );
