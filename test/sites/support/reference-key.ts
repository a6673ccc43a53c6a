/** Holds the symmetric NTP key with which the time server on the test router authenticates its responses. */
export const REFERENCE_KEY = { id: 5, digits: '5f0c3a917be2d84406c1a97d23e8b5f1' } as const;
