package rows

import (
	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
	"github.com/pando-go/pando/clusterd/internal/entities/shardstate"
)

// replyPageBytes bounds the rows that one page of replies reads, including those that are purged already.
const replyPageBytes = 8 << 20

// Replies returns the stored replies of a typed entity that follow a position.
func (r reader) Replies(entity shardstate.Key, after shardstate.ReplyPosition) (page shardstate.ReplyPage, err error) {
	size := 0
	err = r.shard.read(func(rows source, contents shardstate.Contents) error {
		for _, bucket := range contents.Buckets {
			if bucket < after.Bucket {
				continue
			}
			keys := prefixed(receiptKey(bucket, entity, ""))
			if bucket == after.Bucket {
				keys.from = receiptKey(bucket, entity, after.Key).next()
			}
			err := rows.scan(keys, eachKey(func(found *durablepb.Receipt) error {
				page.Add(bucket, found)
				size += shardstate.ReceiptSize(found)
				page.More = page.More || size >= replyPageBytes
				return stopIf(page.More)
			}))
			if err != nil {
				return err
			}
		}
		return nil
	})
	return page, err
}

// purgedBytes estimates the replies that a command overwrites. The size of a bucket never falls, so a quiet
// shard would otherwise have no reason for the checkpoint that removes them from the store.
func purgedBytes(cmd *durablepb.Command) (size int64) {
	for _, r := range cmd.Ledger.GetReceipts() {
		if shardstate.IsPurged(r) {
			size += int64(shardstate.ReceiptSize(r))
		}
	}
	return size
}

// eachKey is like each, for the rows of keyTable.
func eachKey(f func(*durablepb.Receipt) error) rowFunc {
	return each(func(r *durablepb.Receipt) error {
		shardstate.RestoreKeyExpiry(r)
		return f(r)
	})
}
