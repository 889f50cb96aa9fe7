package member

import "iter"

// Pairs is a merge join of two sorted lists. It yields elements that order finds equal together,
// and every other element with nil.
func Pairs[A, B any](as []A, bs iter.Seq[*B], order func(*A, *B) int) iter.Seq2[*A, *B] {
	return func(yield func(*A, *B) bool) {
		i := 0
		for b := range bs {
			var same *A
			for same == nil && i < len(as) {
				c := order(&as[i], b)
				if c > 0 {
					break
				}
				if c == 0 {
					same = &as[i]
				} else if !yield(&as[i], nil) {
					return
				}
				i++
			}
			if !yield(same, b) {
				return
			}
		}
		for ; i < len(as); i++ {
			if !yield(&as[i], nil) {
				return
			}
		}
	}
}

// Each yields pointers to the elements of a list.
func Each[T any](list []T) iter.Seq[*T] {
	return func(yield func(*T) bool) {
		for i := range list {
			if !yield(&list[i]) {
				return
			}
		}
	}
}
