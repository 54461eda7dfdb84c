package kv

import (
	"io"
	"os"
	"path/filepath"
)

// OpenDatabase creates a missing database under another name first, because a power failure during the creation can
// corrupt it: see "Caveats & Limitations" in bbolt's README.
func OpenDatabase[DB io.Closer](path string, open func(path string) (DB, error)) DB {
	if _, err := os.Stat(path); os.IsNotExist(err) {
		draft := path + ".new"
		Check(os.RemoveAll(draft))
		Check(Must(open(draft)).Close())
		Check(os.Rename(draft, path))
		folder := Must(os.Open(filepath.Dir(path)))
		Check(folder.Sync())
		Check(folder.Close())
	}
	return Must(open(path))
}
