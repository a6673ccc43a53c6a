/** The commands that the details of an answer tell an auditor to run. The commands name a device by its id, because evidence holds no other name. */

interface Question {
  readonly device: string;
  readonly signer?: object | null;
}

/** A question about a token gets `--token`, because `--at` fetches neither the list of tokens nor the evidence of the devices that share its unit. */
export const fetchBracketCommand = ({ device, signer = null }: Question): string =>
  `taactl cert get ${device} ${signer === null ? '--at TIME' : '--token FILE'} --out NAME`;

export const fetchDoubtsCommand = ({ device }: Question): string =>
  `taactl cert get ${device} --doubts-only --out NAME`;
