/** Helpers that take the agent's URLs apart. They are kept out of ./config.ts so that the worker threads need not load the YAML parser. */

/** Whether the gate passes on the path that a client asks for, given the URL of its TSA. */
export const keepsClientPath = ({ pathname, search }: URL): boolean => pathname === '/' && search === '';

/** The host of a URL as sockets take it: an IPv6 address without its brackets. */
export const hostOf = ({ hostname }: URL): string => hostname.replace(/^\[|\]$/g, '');
export const portOf = ({ port, protocol }: URL): number => Number(port || (protocol === 'https:' ? 443 : 80));
