package timing

import "container/heap"

// place is an item's position in its queue, from 1, or 0 if it is in none.
type place int

func (p *place) Position() *place { return p }

func (p *place) queued() bool { return *p > 0 }

// queue is a heap from which any item can be removed.
type queue[T interface {
	Before(T) bool
	Position() *place
}] []T

func (q *queue[T]) remove(item T) { heap.Remove(q, int(*item.Position())-1) }

func (q queue[T]) Len() int { return len(q) }

func (q queue[T]) Less(i, j int) bool { return q[i].Before(q[j]) }

func (q queue[T]) Swap(i, j int) {
	q[i], q[j] = q[j], q[i]
	*q[i].Position(), *q[j].Position() = place(i+1), place(j+1)
}

func (q *queue[T]) Push(item any) {
	*q = append(*q, item.(T))
	*item.(T).Position() = place(len(*q))
}

func (q *queue[T]) Pop() any {
	last := len(*q) - 1
	item := (*q)[last]
	clear((*q)[last:])
	*q, *item.Position() = (*q)[:last], 0
	return item
}
