//go:build dst

package s3_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/feature/s3/manager"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/dstkit/dst"
	"github.com/dstkit/dst/sims3"
)

// uploadSizes are those of an upload in one piece, and of one in two parts.
var uploadSizes = []int{100, 5*mib + 100}

// The SDK verifies a download against the checksum that the store returns.
func TestChecksumsOfAWS(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		a := start(w, connectAWS)
		c := a.client.(awsClient)
		for _, algorithm := range []types.ChecksumAlgorithm{"CRC32", "CRC32C", "CRC64NVME", "SHA1", "SHA256"} {
			for _, size := range uploadSizes {
				a.must(func(ctx context.Context) error {
					key := fmt.Sprint(algorithm, "/", size)
					body := bytes.NewReader(make([]byte, size))
					put := &s3.PutObjectInput{Bucket: new(bucket), Key: &key, Body: body, ChecksumAlgorithm: algorithm}
					if _, err := manager.NewUploader(c).Upload(ctx, put); err != nil {
						return err
					}
					object, err := c.GetObject(ctx, &s3.GetObjectInput{Bucket: new(bucket), Key: &key})
					if err != nil {
						return err
					}
					defer func() { _ = object.Body.Close() }()
					if object.ChecksumType == "" {
						return fmt.Errorf("%s has no checksum", key)
					}
					_, err = io.Copy(io.Discard, object.Body)
					return err
				})
			}
		}
	}, dst.Seeds(2))
}

// MinIO's client computes the checksum of a multipart upload itself, and sends it in the completion.
func TestChecksumsOfMinIO(t *testing.T) {
	dst.Run(t, func(w *dst.World) {
		a := start(w, func(store *sims3.Server) (client, error) {
			secure := strings.HasPrefix(store.URL(), "https:")
			c, err := minio.New(store.Name(), &minio.Options{Creds: credentials.NewEnvAWS(), Secure: secure, TrailingHeaders: true})
			return minioClient{c}, err
		})
		c := a.client.(minioClient)
		kinds := []minio.ChecksumType{
			minio.ChecksumNone, minio.ChecksumSHA256, minio.ChecksumFullObjectCRC32, minio.ChecksumCRC64NVME,
		}
		for _, kind := range kinds {
			for _, size := range uploadSizes {
				a.must(func(ctx context.Context) error {
					options := minio.PutObjectOptions{PartSize: 5 * mib, Checksum: kind}
					info, err := c.PutObject(ctx, bucket, "key", bytes.NewReader(make([]byte, size)), int64(size), options)
					if err == nil && info.ChecksumCRC32+info.ChecksumCRC32C+info.ChecksumCRC64NVME+info.ChecksumSHA256 == "" {
						return fmt.Errorf("an upload of %d bytes with %v has no checksum", size, kind)
					}
					return err
				})
			}
		}
	}, dst.Seeds(2))
}
