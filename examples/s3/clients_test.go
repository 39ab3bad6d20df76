//go:build dst

package s3_test

import (
	"bytes"
	"context"
	"io"
	"strings"

	"github.com/aws/aws-sdk-go-v2/config"
	"github.com/aws/aws-sdk-go-v2/feature/s3/manager"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/dstkit/dst/sims3"
)

const bucket = "files"

// A client splits an upload into parts of partSize, if it is larger.
type client interface {
	put(ctx context.Context, key string, data []byte, partSize uint32) error
	get(ctx context.Context, key string) (io.ReadCloser, error)
	list(ctx context.Context) (keys []string, err error)
}

type connector func(*sims3.Server) (client, error)

var connectors = map[string]connector{"aws": connectAWS, "minio": connectMinIO}

type awsClient struct{ *s3.Client }

func connectAWS(*sims3.Server) (client, error) {
	settings, err := config.LoadDefaultConfig(context.Background())
	return awsClient{s3.NewFromConfig(settings)}, err
}

func (c awsClient) put(ctx context.Context, key string, data []byte, partSize uint32) error {
	uploader := manager.NewUploader(c, func(u *manager.Uploader) { u.PartSize = int64(partSize) })
	_, err := uploader.Upload(ctx, &s3.PutObjectInput{Bucket: new(bucket), Key: &key, Body: bytes.NewReader(data)})
	return err
}

func (c awsClient) get(ctx context.Context, key string) (io.ReadCloser, error) {
	object, err := c.GetObject(ctx, &s3.GetObjectInput{Bucket: new(bucket), Key: &key})
	if err != nil {
		return nil, err
	}
	return object.Body, nil
}

func (c awsClient) list(ctx context.Context) (keys []string, err error) {
	pages := s3.NewListObjectsV2Paginator(c, &s3.ListObjectsV2Input{Bucket: new(bucket)})
	for pages.HasMorePages() {
		page, err := pages.NextPage(ctx)
		if err != nil {
			return nil, err
		}
		for _, object := range page.Contents {
			keys = append(keys, *object.Key)
		}
	}
	return keys, nil
}

type minioClient struct{ *minio.Client }

func connectMinIO(store *sims3.Server) (client, error) {
	secure := strings.HasPrefix(store.URL(), "https:")
	c, err := minio.New(store.Name(), &minio.Options{Creds: credentials.NewEnvAWS(), Secure: secure})
	return minioClient{c}, err
}

func (c minioClient) put(ctx context.Context, key string, data []byte, partSize uint32) error {
	options := minio.PutObjectOptions{PartSize: uint64(partSize)}
	_, err := c.PutObject(ctx, bucket, key, bytes.NewReader(data), int64(len(data)), options)
	return err
}

func (c minioClient) get(ctx context.Context, key string) (io.ReadCloser, error) {
	return c.GetObject(ctx, bucket, key, minio.GetObjectOptions{})
}

func (c minioClient) list(ctx context.Context) (keys []string, err error) {
	for object := range c.ListObjectsIter(ctx, bucket, minio.ListObjectsOptions{Recursive: true}) {
		if object.Err != nil {
			return nil, object.Err
		}
		keys = append(keys, object.Key)
	}
	return keys, ctx.Err()
}
