// Verifies the tree of an archive with golang.org/x/mod/sumdb, which knows nothing of this project.
//
//	go run tlog.go ARCHIVE ORIGIN LOG_KEY_IN_HEX...
package main

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

type archive string

// C2SP tlog-tiles leaves the height out of the paths, and calls the data tiles "entries".
func (a archive) read(tile tlog.Tile) []byte {
	path := strings.NewReplacer("tile/8/data/", "tile/entries/", "tile/8/", "tile/").Replace(tile.Path())
	return must(os.ReadFile(filepath.Join(string(a), path)))
}

func (archive) Height() int                     { return 8 }
func (archive) SaveTiles([]tlog.Tile, [][]byte) {}

func (a archive) ReadTiles(tiles []tlog.Tile) (data [][]byte, err error) {
	for _, tile := range tiles {
		data = append(data, a.read(tile))
	}
	return data, nil
}

func main() {
	files, origin := archive(os.Args[1]), os.Args[2]
	var verifiers []note.Verifier
	for _, key := range os.Args[3:] {
		verifiers = append(verifiers, must(note.NewVerifier(must(note.NewEd25519VerifierKey(origin, must(hex.DecodeString(key)))))))
	}
	checkpoint := must(note.Open(must(os.ReadFile(filepath.Join(string(files), "checkpoint"))), note.VerifierList(verifiers...)))
	lines := strings.Split(checkpoint.Text, "\n")
	tree := tlog.Tree{N: must(strconv.ParseInt(lines[1], 10, 64))}
	copy(tree.Hash[:], must(base64.StdEncoding.DecodeString(lines[2])))

	// First as a client does, from the tiles at the right edge.
	if must(tlog.TreeHash(tree.N, tlog.TileHashReader(tree, files))) != tree.Hash {
		log.Fatal("the tiles do not give the root")
	}

	// Then as an auditor does: the tree is built again from the bundles, and must have the same root and the same tiles.
	var stored []tlog.Hash
	rebuilt := tlog.HashReaderFunc(func(indexes []int64) (hashes []tlog.Hash, err error) {
		for _, index := range indexes {
			hashes = append(hashes, stored[index])
		}
		return hashes, nil
	})
	var leaves int64
	for _, tile := range tilesOf(tree.N, 0) {
		tile.L = -1
		for data := files.read(tile); len(data) > 0; leaves++ {
			if len(data) < 2 || len(data) < 2+int(binary.BigEndian.Uint16(data)) {
				log.Fatalf("%s ends within a leaf", tile.Path())
			}
			end := 2 + int(binary.BigEndian.Uint16(data))
			stored = append(stored, must(tlog.StoredHashes(leaves, data[2:end], rebuilt))...)
			data = data[end:]
		}
	}
	if must(tlog.TreeHash(leaves, rebuilt)) != tree.Hash {
		log.Fatal("the bundles do not give the root")
	}
	for level := 0; level < 7; level++ {
		for _, tile := range tilesOf(tree.N, level) {
			if !bytes.Equal(files.read(tile), must(tlog.ReadTileData(tile, rebuilt))) {
				log.Fatalf("%s is not the tile of this tree", tile.Path())
			}
		}
	}
	fmt.Printf("%d leaves, %d signatures\n", leaves, len(checkpoint.Sigs))
}

func tilesOf(size int64, level int) (tiles []tlog.Tile) {
	for index, left := int64(0), size>>(8*level); left > 0; index, left = index+1, left-256 {
		tile := tlog.Tile{H: 8, L: level, N: index, W: 256}
		if left < 256 {
			tile.W = int(left)
		}
		tiles = append(tiles, tile)
	}
	return tiles
}
