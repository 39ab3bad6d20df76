package s3store

import (
	"bytes"
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

// backend corrects the listings of s3mem.
type backend struct{ *s3mem.Backend }

func (b backend) ListBuckets() ([]gofakes3.BucketInfo, error) {
	buckets, err := b.Backend.ListBuckets()
	slices.SortFunc(buckets, func(x, y gofakes3.BucketInfo) int { return cmp.Compare(x.Name, y.Name) })
	return buckets, err
}

// ListBucket groups keys itself, because s3mem mishandles a delimiter at either end of a key.
func (b backend) ListBucket(name string, p *gofakes3.Prefix, page gofakes3.ListBucketPage) (*gofakes3.ObjectList, error) {
	list := gofakes3.NewObjectList()
	cursor := gofakes3.ListBucketPage{Marker: page.Marker, MaxKeys: 1}
	last := page.Marker
	for {
		next, err := b.Backend.ListBucket(name, &gofakes3.Prefix{HasPrefix: true, Prefix: p.Prefix}, cursor)
		if err != nil || len(next.Contents) == 0 {
			return list, err
		}
		if len(list.Contents)+len(list.CommonPrefixes) == int(page.MaxKeys) {
			list.IsTruncated = page.MaxKeys > 0
			list.NextMarker = last
			return list, nil
		}
		entry := next.Contents[0]
		if dir, _, ok := strings.Cut(entry.Key[len(p.Prefix):], p.Delimiter); ok && p.HasDelimiter {
			last = p.Prefix + dir + p.Delimiter
			cursor.Marker = max(entry.Key, last+"\xff") // sorts after all UTF-8 keys of the group
			if last > page.Marker {
				list.AddPrefix(last)
			}
			continue
		}
		object, _ := b.HeadObject(name, entry.Key)
		entry.ETag = object.Metadata["ETag"]
		entry.LastModified.Time, _ = http.ParseTime(object.Metadata["Last-Modified"])
		list.Add(entry)
		last = entry.Key
		cursor.Marker = last
	}
}

// list adds the KeyCount that gofakes3 leaves out if it is 0.
func (s *Store) list(r request) Response {
	resp := s.forward(r)
	if r.raw.URL.Query().Has("list-type") && !bytes.Contains(resp.Body, []byte("<KeyCount>")) {
		resp.Body = bytes.Replace(resp.Body, []byte("<Name>"), []byte("<KeyCount>0</KeyCount><Name>"), 1)
	}
	return resp
}
