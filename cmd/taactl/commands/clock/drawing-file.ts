/** Writes a plot of the clocks to the SVG file that `--svg` names. */

import { bytesOf, latin1Of } from '#base/bytes.js';
import { replaceFile } from '../../../shared/output/output.js';
import { requireOutputFile } from '../../cli/output-file.js';

/** @throws CliError usage if the file holds anything but an earlier drawing */
export async function writeDrawing(path: string, drawing: string): Promise<void> {
  const { isOwnDrawing } = await import('#operations/auditor/clock-charts/svg.js');
  await requireOutputFile('--svg', path, {
    name: 'a drawing of taactl',
    headBytes: 1_024,
    recognises: (head) => isOwnDrawing(latin1Of(head)),
  });
  await replaceFile(path, bytesOf(drawing), 0o644);
}
