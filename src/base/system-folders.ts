/** Recognises the folders, such as `.Trashes`, that file systems, file servers and desktops create among a user's own files. */

const SYSTEM_FOLDERS = new Set(
  [
    // Linux, ZFS and Samba.
    'lost+found',
    '.snapshot',
    '.snapshots',
    '.zfs',
    '.recycle',
    // Windows.
    '$RECYCLE.BIN',
    'System Volume Information',
    // macOS, and the file servers for it.
    '.fseventsd',
    '.Spotlight-V100',
    '.TemporaryItems',
    '.DocumentRevisions-V100',
    '.AppleDouble',
    '.AppleDB',
    '.AppleDesktop',
    // Synology.
    '@eaDir',
    '#recycle',
    '#snapshot',
    // QNAP.
    '@Recycle',
    '@Recently-Snapshot',
    '.@__thumb',
    // Buffalo and I-O DATA.
    'trashbox',
  ].map((name) => name.toLowerCase()),
);

/** Such as `.Trashes` of macOS, and `.Trash-1000` of Linux desktops. */
const TRASH = /^\.Trash/i;

/** Whether a folder of this name holds an index, snapshots or deleted files. @param name without the path that leads to it */
export const isSystemFolder = (name: string): boolean =>
  SYSTEM_FOLDERS.has(name.toLowerCase()) || TRASH.test(name);
