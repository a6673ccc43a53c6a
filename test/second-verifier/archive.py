"""The files of an archive ("Archive"): checksums, the tiles and bundles under a signed root, and the detached bodies."""

import re
from hashlib import sha256
from itertools import product
from pathlib import Path
from typing import Iterator, NamedTuple

from errors import Malformed
from receipt import leaf_hash

WIDTH = 256
MAX_FILE = 2**28
NAME = r"\w[\w.-]*"
CHECKSUM_LINE = re.compile(rf"([0-9a-f]{{64}})  ({NAME}(?:/{NAME})*)", re.ASCII)
BODY_NAME = re.compile(r"([0-9a-f]{64})\.([0-9a-f]{32})")


class Tile(NamedTuple):
    level: int
    index: int
    width: int = WIDTH

    def path(self, folder: str | None = None) -> str:
        digits = str(self.index)
        groups = re.findall("...", digits.zfill(-(-len(digits) // 3) * 3))
        name = "".join(f"x{group}/" for group in groups[:-1]) + groups[-1]
        return f"tile/{folder or self.level}/{name}" + (f".p/{self.width}" if self.width < WIDTH else "")

    def children(self) -> list["Tile"]:
        return [Tile(self.level - 1, self.index * WIDTH + at) for at in range(self.width)]


class Archive:
    def __init__(self, directory: Path):
        self.directory = directory
        self.damaged: dict[str, str] = {}  # the first problem of each file or record
        self.incomplete: dict[str, str] = {}
        self.has_all_leaves = True

    def report(self, where: str, problem: object) -> None:
        self.damaged.setdefault(where, str(problem))

    def read(self, name: str) -> bytes:
        path = self.directory / name
        if not path.is_file():
            raise Malformed("it is missing")
        if path.stat().st_size > MAX_FILE:
            raise Malformed("it is larger than any file of an archive")
        try:
            return path.read_bytes()
        except PermissionError:
            raise  # this says nothing about the archive
        except OSError as error:
            raise Malformed(f"it cannot be read: {error.strerror}") from None

    def check_checksums(self) -> None:
        try:
            data = self.read("SHA256SUMS")
            lines = [CHECKSUM_LINE.fullmatch(line) for line in data[:-67].decode("latin-1").split("\n")[:-1]]
            if data[-67:] != f"# {sha256(data[:-67]).hexdigest()}\n".encode() or not all(lines):
                raise Malformed("it does not match its own last line")
        except Malformed as error:
            return self.report("SHA256SUMS", error)
        for digest, name in (line.groups() for line in lines):
            try:
                if sha256(self.read(name)).hexdigest() != digest:
                    raise Malformed("it does not match its line in SHA256SUMS")
            except Malformed as error:
                self.report(name, error)

    def bodies(self) -> dict[bytes, str | None]:
        """Checks every file in `bodies`. Returns the file of each hash, or None if it is damaged."""
        found = {}
        folder = self.directory / "bodies"
        for match in (BODY_NAME.fullmatch(path.name) for path in (folder.iterdir() if folder.is_dir() else ())):
            if match is None:
                continue
            name, (digest, salt) = f"bodies/{match[0]}", map(bytes.fromhex, match.groups())
            try:
                if sha256(salt + self.read(name)).digest() != digest:
                    raise Malformed("it does not have the hash in its name")
                found[digest] = name
            except Malformed as error:
                self.report(name, error)
                found[digest] = None
        return found

    def leaves(self, size: int, root: bytes) -> Iterator[tuple[int, bytes]]:
        """The leaves that the root proves, in order. Each file is compared with hashes that are proven already."""
        edge = [Tile(level, size // WIDTH ** (level + 1), size // WIDTH**level % WIDTH) for level in range(6, -1, -1)]
        edge = [tile for tile in edge if tile.width]
        # The partial tiles give the root only together. Each is tried as it is stored, and as the files below it give it.
        versions = [[hashes for hashes in (self._stored(tile), self._rebuilt(tile)) if hashes] for tile in edge]
        proven = next((choice for choice in product(*versions) if _edge_root(choice) == root), None)
        for tile, hashes in zip(edge, proven or [None] * len(edge)):
            yield from self._descend(tile, hashes)

    def _descend(self, tile: Tile, hashes: list[bytes] | None) -> Iterator[tuple[int, bytes]]:
        """`hashes` are the proven contents of the tile; None if neither it nor the files below it lead to the root."""
        try:
            if self._read_tile(tile) != hashes:
                raise Malformed("it does not lead to the signed root")
        except Malformed as error:
            self.report(tile.path(), error)
        if tile.level == 0:
            yield from self._proven_leaves(tile, hashes)
        elif hashes is None:
            self.has_all_leaves = False
        else:
            for child, root in zip(tile.children(), hashes):
                versions = (read(child) for read in (self._stored, self._rebuilt))
                yield from self._descend(child, next((one for one in versions if one and _root(one) == root), None))

    def _proven_leaves(self, tile: Tile, hashes: list[bytes] | None) -> Iterator[tuple[int, bytes]]:
        try:
            leaves = self._read_bundle(tile)
            if list(map(leaf_hash, leaves)) != hashes:
                raise Malformed("its records are not those of the signed tree")
        except Malformed as error:
            self.report(tile.path("entries"), error)
            self.has_all_leaves = False
            return
        yield from enumerate(leaves, tile.index * WIDTH)

    def _read_tile(self, tile: Tile) -> list[bytes]:
        data = self.read(tile.path())
        if len(data) != 32 * tile.width:
            raise Malformed(f"it has {len(data)} bytes instead of {32 * tile.width}")
        return [data[at:at + 32] for at in range(0, len(data), 32)]

    def _read_bundle(self, tile: Tile) -> list[bytes]:
        data, at, leaves = self.read(tile.path("entries")), 0, []
        while at < len(data) and len(leaves) < tile.width:
            end = at + 2 + int.from_bytes(data[at:at + 2], "big")
            leaves.append(data[at + 2:end])
            at = end
        if at != len(data) or len(leaves) != tile.width:
            raise Malformed(f"it does not consist of {tile.width} whole records")
        return leaves

    def _stored(self, tile: Tile) -> list[bytes] | None:
        try:
            return self._read_tile(tile)
        except Malformed:
            return None

    def _rebuilt(self, tile: Tile) -> list[bytes] | None:
        try:
            if tile.level == 0:
                return list(map(leaf_hash, self._read_bundle(tile)))
            return [_root(self._read_tile(child)) for child in tile.children()]
        except Malformed:
            return None


def _node(left: bytes, right: bytes) -> bytes:
    return sha256(b"\1" + left + right).digest()


def _root(hashes: list[bytes]) -> bytes:
    """The root over a number of hashes that is a power of two."""
    while len(hashes) > 1:
        hashes = list(map(_node, hashes[::2], hashes[1::2]))
    return hashes[0]


def _edge_root(tiles: tuple[list[bytes], ...]) -> bytes | None:
    """The root of the whole tree from its partial tiles, highest level first."""
    subtrees = []
    for hashes in tiles:
        while hashes:
            count = 1 << len(hashes).bit_length() - 1
            subtrees.append(_root(hashes[:count]))
            hashes = hashes[count:]
    root = subtrees.pop() if subtrees else None
    while subtrees:
        root = _node(subtrees.pop(), root)
    return root
