/** What people call a device: the last part of taa://<cluster>/client/<name>. */
export const nameOf = ({ identity }: { readonly identity: string }): string =>
  identity.slice(identity.lastIndexOf('/') + 1);
