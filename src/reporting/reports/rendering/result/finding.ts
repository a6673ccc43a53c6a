/** The type of one item in the summary box at the top of a monthly report. The code calls such an item a *finding*. */
export interface Finding {
  readonly sentence: string;
  /** What the subscriber should do about it. */
  readonly advice: readonly string[];
  /** A fault makes the box red. A remark is listed with its advice, and leaves the colour alone. */
  readonly weight: 'fault' | 'remark';
}
