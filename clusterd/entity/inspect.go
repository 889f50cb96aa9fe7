package entity

import (
	"context"
	"errors"

	"github.com/pando-go/pando/clusterd/internal/entities/durablepb"
)

// This file decodes stored data for operators, whose tools do not know its types.

func (d *kindDecl) decodeState(stored []byte) (any, error) {
	state := d.state.New()
	if failure := d.load(context.Background(), nil, stored, state); failure != nil {
		return nil, errors.New(failure.Text)
	}
	return state, nil
}

func (d *kindDecl) eventValue(e *durablepb.FeedEntry) (any, error) {
	record, err := d.decodeEvent(context.Background(), nil, e)
	return record.Value, err
}
