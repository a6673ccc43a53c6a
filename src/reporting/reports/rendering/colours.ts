/** The monthly report's colours: dark on white, so that photocopies and greyscale prints stay legible. */
export const colours = {
  text: '#1a1f26',
  quiet: '#5b6672',
  rule: '#c9d0d8',
  shade: '#f1f4f7',
  accent: '#1f3f66',
  range: '#7f9cbd',
  unserved: '#b86200',
  gap: '#f3d9a4',
  stop: '#d9dde2',
  passed: '#1b6b3a',
  failed: '#b3261e',
} as const;

/** The frame of the box that opens a report. */
export const toneColours = {
  good: colours.passed,
  neutral: colours.quiet,
  warning: colours.unserved,
  bad: colours.failed,
} as const;
