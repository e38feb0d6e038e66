//go:build !purego

#include "go_asm.h"
#include "textflag.h"

// STORE stores four sums, with the NaN of Y6 for those that are not finite.
#define STORE(sums, to) \
	VSUBPD    sums, sums, Y2   \
	VCMPPD    $3, Y2, Y2, Y2   \
	VBLENDVPD Y2, Y6, sums, Y2 \
	VMOVUPD   Y2, to

// func columnsAVX2(sums *Row, rows []Row, headroom float64)
TEXT ·columnsAVX2(SB), NOSPLIT, $0-40
	MOVQ     rows_base+8(FP), SI
	MOVQ     rows_len+16(FP), CX
	VPCMPEQD Y6, Y6, Y6
	VPSRLQ   $1, Y6, Y6 // all but the sign
	VXORPD   Y0, Y0, Y0
	VXORPD   Y1, Y1, Y1

	// What a NaN does to the largest does not matter: it makes the sum NaN with any bias.
largest:
	VANDPD (SI), Y6, Y2
	VANDPD 32(SI), Y6, Y3
	VMAXPD Y2, Y0, Y0
	VMAXPD Y3, Y1, Y1
	ADDQ   $64, SI
	DECQ   CX
	JNZ    largest

	VBROADCASTSD headroom+32(FP), Y2
	VMULPD       Y2, Y0, Y0
	VMULPD       Y2, Y1, Y1
	VXORPD       Y4, Y4, Y4
	VXORPD       Y5, Y5, Y5
	MOVQ         rows_len+16(FP), CX

add:
	SUBQ   $64, SI
	VADDPD (SI), Y0, Y2
	VADDPD 32(SI), Y1, Y3
	VSUBPD Y0, Y2, Y2
	VSUBPD Y1, Y3, Y3
	VADDPD Y2, Y4, Y4
	VADDPD Y3, Y5, Y5
	DECQ   CX
	JNZ    add

	MOVQ         $const_nan, AX
	VMOVQ        AX, X6
	VPBROADCASTQ X6, Y6
	MOVQ         sums+0(FP), DI
	STORE(Y4, (DI))
	STORE(Y5, 32(DI))
	VZEROUPPER
	RET
