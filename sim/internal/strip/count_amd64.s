//go:build !purego

#include "textflag.h"

// The 16 bytes from 16 - n on select the first n columns.
DATA first<>+0(SB)/8, $-1
DATA first<>+8(SB)/8, $-1
DATA first<>+16(SB)/8, $0
DATA first<>+24(SB)/8, $0
GLOBL first<>(SB), RODATA|NOPTR, $32

// func Count(values, tags, chosen unsafe.Pointer, width, height int, w Wanted) int
TEXT ·Count(SB), NOSPLIT, $0-56
	MOVQ values+0(FP), SI
	MOVQ tags+8(FP), BX
	MOVQ chosen+16(FP), DI
	MOVQ height+32(FP), DX
	SHLQ $6, DX

	// X0, X1 and X2 get the value, the tag and the mask in each byte.
	MOVL      w+40(FP), X3
	PUNPCKLBW X3, X3
	PUNPCKLWL X3, X3
	PSHUFD    $0x00, X3, X0
	PSHUFD    $0x55, X3, X1
	PSHUFD    $0xaa, X3, X2

	// X6 counts in each column.
	PXOR X6, X6

row:
	MOVOU   -64(SI)(DX*1), X3
	MOVOU   -64(BX)(DX*1), X4
	MOVOU   -64(DI)(DX*1), X5
	PCMPEQB X0, X3
	PAND    X2, X4
	PCMPEQB X1, X4
	PAND    X5, X3
	PAND    X4, X3
	PADDB   X3, X6
	SUBQ    $64, DX
	JNE     row

	LEAQ   first<>+16(SB), AX
	SUBQ   width+24(FP), AX
	MOVOU  (AX), X4
	PAND   X4, X6
	PXOR   X3, X3
	PSADBW X3, X6
	PSHUFD $0xee, X6, X3
	PADDQ  X3, X6
	MOVQ   X6, ret+48(FP)
	RET
