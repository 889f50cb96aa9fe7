package entity

import (
	"context"
	"errors"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// This file decodes stored data for operators, whose tools do not know its types.

func (k *Kind[S]) decodeState(stored []byte) (any, error) {
	l, failure := k.load(context.Background(), nil, stored)
	if failure != nil {
		return nil, errors.New(failure.Text)
	}
	return l.state, nil
}

func (d *kindDecl) eventValue(e *durablepb.FeedEntry) (any, error) {
	record, err := d.decodeEvent(context.Background(), nil, e)
	return record.Value, err
}
