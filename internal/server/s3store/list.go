package s3store

import (
	"cmp"
	"encoding/base64"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/johannesboyne/gofakes3"
	"github.com/johannesboyne/gofakes3/backend/s3mem"
)

const maxPage = 1000 // entries

// owner is the account that gofakes3 names in ListBuckets.
var owner = &gofakes3.UserInfo{ID: "fe7272ea58be830e56fe1663b10fafef", DisplayName: "GoFakeS3"}

// backend corrects the listings of s3mem.
type backend struct{ *s3mem.Backend }

func (b backend) ListBuckets() ([]gofakes3.BucketInfo, error) {
	buckets, err := b.Backend.ListBuckets()
	slices.SortFunc(buckets, func(x, y gofakes3.BucketInfo) int { return cmp.Compare(x.Name, y.Name) })
	return buckets, err
}

// pageSize returns the limit in a query parameter.
func pageSize(query url.Values, name string) (int, error) {
	n, err := strconv.ParseUint(cmp.Or(query.Get(name), strconv.Itoa(maxPage)), 10, 31)
	if err != nil {
		return 0, gofakes3.ErrorMessagef(gofakes3.ErrInvalidArgument, "%s: expected a count, found %q", name, query.Get(name))
	}
	return min(int(n), maxPage), nil
}

// A page is what listings of objects and of uploads share. Its exported fields are in the response.
type page struct {
	Prefix         string
	Delimiter      string `xml:",omitempty"`
	EncodingType   string `xml:",omitempty"`
	IsTruncated    bool
	CommonPrefixes []gofakes3.CommonPrefix

	query        url.Values
	limit, count int    // of keys and common prefixes
	last         string // the latest of them, or else the marker
}

func newPage(query url.Values, limit int, marker string) page {
	p := page{EncodingType: query.Get("encoding-type"), query: query, limit: limit, last: marker}
	p.Prefix = p.encode(query.Get("prefix"))
	p.Delimiter = p.encode(query.Get("delimiter"))
	return p
}

func (p *page) encode(key string) string {
	if p.EncodingType == "" {
		return key
	}
	return strings.ReplaceAll(url.QueryEscape(key), "%2F", "/")
}

// group returns the common prefix that stands for a key with the listing's prefix, or "".
func (p *page) group(key string) string {
	prefix := p.query.Get("prefix")
	delimiter := p.query.Get("delimiter")
	dir, _, ok := strings.Cut(key[len(prefix):], delimiter)
	if !ok || delimiter == "" {
		return ""
	}
	return prefix + dir + delimiter
}

// add counts the next key or its common prefix, and reports whether the key itself is listed.
func (p *page) add(key string) bool {
	group := p.group(key)
	if group != "" && group <= p.last {
		return false
	}
	if p.count == p.limit {
		p.IsTruncated = p.limit > 0
		return false
	}
	p.count++
	p.last = cmp.Or(group, key)
	if group != "" {
		p.CommonPrefixes = append(p.CommonPrefixes, gofakes3.CommonPrefix{Prefix: p.encode(group)})
	}
	return group == ""
}

// A listedObject is an entry of ListObjects.
type listedObject struct {
	gofakes3.Content
	ChecksumAlgorithm algorithm
	ChecksumType      coverage
}

// fill returns the objects of a page. s3mem would mishandle a delimiter at either end of a key.
func (s *Store) fill(p *page, bucket string) (objects []listedObject) {
	prefix := &gofakes3.Prefix{HasPrefix: true, Prefix: p.query.Get("prefix")}
	cursor := gofakes3.ListBucketPage{Marker: p.last, MaxKeys: 1}
	for p.limit > 0 && !p.IsTruncated {
		next, err := s.backend.ListBucket(bucket, prefix, cursor)
		if err != nil || len(next.Contents) == 0 {
			break
		}
		key := next.Contents[0].Key
		cursor.Marker = key
		if !p.add(key) {
			cursor.Marker = max(key, p.group(key)+"\xff") // sorts after all UTF-8 keys of the group
			continue
		}
		stored := s.storedHeader(bucket, key)
		sum, _ := checksumIn(stored)
		o := listedObject{Content: *next.Contents[0], ChecksumAlgorithm: sum.algorithm}
		o.ChecksumType = coverage(stored.Get(checksumType))
		o.Key = p.encode(key)
		o.ETag = stored.Get("ETag")
		o.LastModified.Time, _ = http.ParseTime(stored.Get("Last-Modified"))
		o.StorageClass = gofakes3.StorageClass(cmp.Or(stored.Get(storageClass), "STANDARD"))
		if !p.query.Has("list-type") || p.query.Get("fetch-owner") == "true" {
			o.Owner = owner
		}
		objects = append(objects, o)
	}
	return objects
}

func (s *Store) listObjects(r request) Response {
	limit, err := pageSize(r.query, "max-keys")
	if err != nil {
		return failure(err)
	}
	marker := cmp.Or(r.query.Get("marker"), r.query.Get("start-after"))
	token := r.query.Get("continuation-token")
	if r.query.Has("continuation-token") {
		key, err := base64.URLEncoding.DecodeString(token)
		if err != nil || token == "" {
			return failure(gofakes3.ErrorMessagef(gofakes3.ErrInvalidArgument, "%q is not a continuation token", token))
		}
		marker = string(key)
	}
	var list struct {
		Name string
		page
		MaxKeys                                              int
		Marker                                               *string // only in version 1
		KeyCount                                             *int    // only in version 2
		NextMarker                                           string  `xml:",omitempty"`
		StartAfter, ContinuationToken, NextContinuationToken string  `xml:",omitempty"`
		Contents                                             []listedObject
	}
	list.Name = r.Bucket
	list.page = newPage(r.query, limit, marker)
	list.MaxKeys = limit
	list.Contents = s.fill(&list.page, r.Bucket)
	if r.query.Has("list-type") {
		list.KeyCount = &list.count
		list.StartAfter = list.encode(r.query.Get("start-after"))
		list.ContinuationToken = token
	} else {
		list.Marker = new(list.encode(marker))
	}
	switch {
	case list.IsTruncated && r.query.Has("list-type"):
		list.NextContinuationToken = base64.URLEncoding.EncodeToString([]byte(list.last))
	case list.IsTruncated && list.Delimiter != "":
		list.NextMarker = list.encode(list.last)
	}
	return document("ListBucketResult", list)
}

func (s *Store) listUploads(r request) Response {
	limit, err := pageSize(r.query, "max-uploads")
	if err != nil {
		return failure(err)
	}
	var list struct {
		Bucket string
		page
		MaxUploads               int
		KeyMarker, NextKeyMarker string
		IDMarker                 string `xml:"UploadIdMarker"`
		NextIDMarker             string `xml:"NextUploadIdMarker"`
		Upload                   []upload
	}
	marker := r.query.Get("key-marker")
	list.Bucket = r.Bucket
	list.page = newPage(r.query, limit, marker)
	list.MaxUploads = limit
	list.KeyMarker = list.encode(marker)
	list.IDMarker = r.query.Get("upload-id-marker")
	afterID, _ := strconv.Atoi(list.IDMarker)
	byKey := func(x, y *upload) int { return cmp.Compare(x.Key, y.Key) }
	for _, u := range slices.SortedStableFunc(slices.Values(s.uploads[r.Bucket]), byKey) {
		follows := u.Key > marker || u.Key == marker && afterID > 0 && u.ID > afterID
		if follows && strings.HasPrefix(u.Key, r.query.Get("prefix")) && list.add(u.Key) {
			listed := *u
			listed.Key = list.encode(u.Key)
			list.Upload = append(list.Upload, listed)
			list.NextIDMarker = strconv.Itoa(u.ID)
		}
	}
	list.NextKeyMarker = list.encode(list.last)
	return document("ListMultipartUploadsResult", list)
}

func (u *upload) listParts(r request) Response {
	limit, err := pageSize(r.query, "max-parts")
	if err != nil {
		return failure(err)
	}
	marker, err := strconv.Atoi(cmp.Or(r.query.Get("part-number-marker"), "0"))
	if err != nil {
		return failure(gofakes3.ErrInvalidArgument)
	}
	var list struct {
		Bucket string
		upload
		MaxParts, PartNumberMarker, NextPartNumberMarker int
		IsTruncated                                      bool
		Part                                             []part
	}
	list.Bucket = r.Bucket
	list.upload = *u
	list.MaxParts = limit
	list.PartNumberMarker = marker
	numbers := slices.DeleteFunc(slices.Sorted(maps.Keys(u.parts)), func(n int) bool { return n <= marker })
	list.IsTruncated = limit > 0 && len(numbers) > limit
	for _, n := range numbers[:min(limit, len(numbers))] {
		list.Part = append(list.Part, u.parts[n])
		list.NextPartNumberMarker = n
	}
	return document("ListPartsResult", list)
}
