"""The Merkle tree in tiles and bundles, checked from the root down so that the damaged file can be named."""

from collections.abc import Iterator
from functools import lru_cache
from hashlib import sha256
from itertools import product
from typing import NamedTuple

from checkpoint import Checkpoint
from receipt import leaf_hash
from whole_log.archive import Archive

WIDTH, HASH_SIZE = 256, 32
Hashes = list[bytes]


class Tile(NamedTuple):
    level: int
    number: int
    width: int = WIDTH

    @property
    def path(self) -> str:
        return f"tile/{self.level}/{self._name()}"

    @property
    def bundle_path(self) -> str:
        return f"tile/entries/{self._name()}"

    def children(self) -> list["Tile"]:
        return [Tile(self.level - 1, WIDTH * self.number + place) for place in range(self.width)]

    def _name(self) -> str:
        *groups, last = (group.zfill(3) for group in f"{self.number:,}".split(","))
        return "".join(f"x{group}/" for group in groups) + last + (f".p/{self.width}" if self.width < WIDTH else "")


class Tree:
    """Hands out only hashes and leaves that lead to the root of the checkpoint, and reports the files that do not."""

    def __init__(self, archive: Archive, checkpoint: Checkpoint):
        self.archive, self.size = archive, checkpoint.size
        self._partial = self._check_partial_tiles(checkpoint.root)
        self._hashes = lru_cache(32)(self._check_tile)

    def bundles(self, start: int = 0) -> Iterator[tuple[int, list[bytes] | None]]:
        """From the bundle with the leaf `start` on: the position of its first leaf, and its leaves if they are proven."""
        for first in range(start - start % WIDTH, self.size, WIDTH):
            tile = self._tile(0, first // WIDTH)
            hashes = self._hashes(tile)
            leaves = _split_bundle(self.archive.read(tile.bundle_path), tile.width)
            is_proven = leaves is not None and list(map(leaf_hash, leaves)) == hashes
            if not is_proven and (hashes or leaves is None):
                self.archive.report("fileDamaged", tile.bundle_path, "it does not hold the leaves that the tree has there")
            yield first, leaves if is_proven else None

    def root_at(self, size: int) -> bytes | None:
        """The root of the first `size` leaves, or None if a tile that it needs is lost."""
        parts = []
        for tile in _partial_tiles(size):
            hashes = self._hashes(self._tile(tile.level, tile.number))
            if hashes is None:
                return None
            parts.append(hashes[:tile.width])
        return _root_of_partial_tiles(parts)

    def _tile(self, level: int, number: int) -> Tile:
        return Tile(level, number, min(WIDTH, self.size // WIDTH**level - WIDTH * number))

    def _check_partial_tiles(self, root: bytes) -> dict[Tile, Hashes]:
        """The root vouches only for all partial tiles together, so their versions are tried in every combination."""
        tiles = _partial_tiles(self.size)
        stored = [self._stored(tile) for tile in tiles]
        if all(stored) and _root_of_partial_tiles(stored) == root:
            return dict(zip(tiles, stored))
        versions = [list(self._versions(tile)) for tile in tiles]
        for choice in product(*versions):
            if _root_of_partial_tiles(list(choice)) == root:
                for tile, found, right in zip(tiles, stored, choice):
                    if found != right:
                        self._report(tile)
                return dict(zip(tiles, choice))
        # No combination is right. A tile that agrees with the files below it is the less likely cause.
        suspects = [tile for tile, found in zip(tiles, stored) if not found or found != self._rebuilt(tile, False)]
        for tile in suspects or tiles:
            self._report(tile)
        if not tiles:
            self.archive.report("fileDamaged", "checkpoint", "it does not have the root of the empty tree")
        return {}

    def _check_tile(self, tile: Tile) -> Hashes | None:
        if tile.width < WIDTH:
            return self._partial.get(tile)
        parent = self._hashes(self._tile(tile.level + 1, tile.number // WIDTH))
        if parent is None:
            self.archive.read(tile.path)  # nothing vouches for the tile, but it can still be found missing
            return None
        right = next((hashes for hashes in self._versions(tile) if _root(hashes) == parent[tile.number % WIDTH]), None)
        if right is None or right != self._stored(tile):
            self._report(tile)
        if right is None and tile.level == 0 and self._rebuilt(tile, False) is not None:
            self.archive.report("fileDamaged", tile.bundle_path, "its leaves do not lead to the root of the checkpoint")
        return right

    def _versions(self, tile: Tile) -> Iterator[Hashes]:
        """What a tile may hold, the cheapest first: its file, the tiles below it, and the bundles below those."""
        if hashes := self._stored(tile):
            yield hashes
        for from_bundles in (False, True) if tile.level else (True,):
            if hashes := self._rebuilt(tile, from_bundles):
                yield hashes

    def _stored(self, tile: Tile) -> Hashes | None:
        data = self.archive.peek(tile.path)
        if data is None or len(data) != tile.width * HASH_SIZE:
            return None
        return [data[at:at + HASH_SIZE] for at in range(0, len(data), HASH_SIZE)]

    def _rebuilt(self, tile: Tile, from_bundles: bool) -> Hashes | None:
        if tile.level == 0:
            leaves = _split_bundle(self.archive.peek(tile.bundle_path), tile.width)
            return leaves and list(map(leaf_hash, leaves))
        roots = []
        for child in tile.children():
            hashes = from_bundles and self._rebuilt(child, True) or self._stored(child) or self._rebuilt(child, False)
            if hashes is None:
                return None
            roots.append(_root(hashes))
        return roots

    def _report(self, tile: Tile) -> None:
        if self.archive.read(tile.path) is not None:
            self.archive.report("fileDamaged", tile.path, "its hashes do not lead to the root of the checkpoint")


def _partial_tiles(size: int) -> list[Tile]:
    """From the highest level down."""
    tiles = [Tile(level, *divmod(size // WIDTH**level, WIDTH)) for level in reversed(range(7))]  # 256⁷ > 2⁵³
    return [tile for tile in tiles if tile.width]


def _root_of_partial_tiles(tiles: list[Hashes]) -> bytes:
    """What lies to the right of a tile is smaller than each of its subtrees, so its root counts as one more hash."""
    right: Hashes = []
    for hashes in reversed(tiles):
        right = [_root(hashes + right)]
    return right[0] if right else sha256(b"").digest()


def _root(hashes: Hashes) -> bytes:
    """RFC 6962 §2.1: neighbours are paired, and a hash without a neighbour moves up unchanged."""
    while len(hashes) > 1:
        paired = [sha256(b"\1" + left + right).digest() for left, right in zip(hashes[::2], hashes[1::2])]
        hashes = paired + hashes[2 * len(paired):]
    return hashes[0]


def _split_bundle(data: bytes | None, width: int) -> list[bytes] | None:
    if data is None:
        return None
    leaves, end = [], 0
    for _ in range(width):
        start = end + 2
        end = start + int.from_bytes(data[end:start], "big")
        leaves.append(data[start:end])
    return leaves if end == len(data) else None
