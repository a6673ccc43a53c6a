/** One thing that the box at the top of a report tells the subscriber about the month. */
export interface Finding {
  readonly sentence: string;
  /** What the subscriber should do about it. */
  readonly advice: readonly string[];
  /** A fault makes the box red. A remark is listed with its advice, and leaves the colour alone. */
  readonly weight: 'fault' | 'remark';
}
