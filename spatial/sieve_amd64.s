//go:build !purego

#include "go_asm.h"
#include "textflag.h"

// SQUARE is squareOf(x + v*t - centre, period), t being in Y0. It uses Y3.
#define SQUARE(x, v, centre, period, out) \
	VMULPS v, Y0, out       \
	VADDPS x, out, out      \
	VSUBPS centre, out, out \
	VANDPS Y5, out, out     \
	VSUBPS out, period, Y3  \
	VMINPS Y3, out, out     \
	VMULPS out, out, out

// func siftAVX2(s *sieve, grid *cells, ranges []slotRange, handles *Handle, squares *float32) int
TEXT ·siftAVX2(SB), NOSPLIT, $64-64
	MOVQ         s+0(FP), AX
	VPCMPEQD     Y5, Y5, Y5
	VPSRLD       $1, Y5, Y5               // all but the sign
	VBROADCASTSS sieve_x(AX), Y6
	VBROADCASTSS sieve_y(AX), Y7
	VBROADCASTSS sieve_z(AX), Y8
	VBROADCASTSS sieve_t(AX), Y9
	VBROADCASTSS sieve_squared(AX), Y10
	VBROADCASTSS sieve_period+0(AX), Y11
	VBROADCASTSS sieve_period+4(AX), Y12
	VBROADCASTSS sieve_period+8(AX), Y13
	VBROADCASTSS sieve_squaredX(AX), Y0
	VMOVUPS      Y0, 0(SP)
	VBROADCASTSS sieve_squaredY(AX), Y0
	VMOVUPS      Y0, 32(SP)
	VPBROADCASTD sieve_self(AX), Y14
	VPXOR        Y15, Y15, Y15
	MOVBLZX      sieve_hasZ(AX), R9
	MOVQ         grid+8(FP), AX
	MOVQ         cells_blocks(AX), R8
	IMULQ        cells_depths(AX), R9     // 0 unless hasZ
	MOVQ         ranges_base+16(FP), SI
	MOVQ         ranges_len+24(FP), DI
	MOVQ         handles+40(FP), R10
	MOVQ         squares+48(FP), R11
	LEAQ         ·setBits(SB), R12
	XORL         R13, R13                 // how many have passed

nextRange:
	DECQ DI
	JS   done
	MOVL slotRange_from(SI), BX
	MOVL slotRange_to(SI), DX
	ADDQ $slotRange__size, SI
	CMPL BX, DX
	JAE  nextRange
	MOVL BX, CX
	ANDL $7, CX
	MOVL $255, R14
	SHLL CX, R14     // the lanes from the range's beginning on
	ANDL $-8, BX     // the first slot of the block
	SUBL BX, DX      // the slots from there to the range's end

nextBlock:
	LEAQ   (BX)(BX*2), AX
	LEAQ   (R8)(AX*8), AX // 24 bytes a slot
	VMINPS block_until(AX), Y9, Y0
	SQUARE(block_x(AX), block_vx(AX), Y6, Y11, Y1)
	SQUARE(block_y(AX), block_vy(AX), Y7, Y12, Y2)
	VCMPPS $2, 0(SP), Y1, Y3 // <=
	VCMPPS $2, 32(SP), Y2, Y4
	VANDPS Y3, Y4, Y4
	VADDPS Y2, Y1, Y1
	TESTQ  R9, R9
	JZ     compare
	SQUARE(depth_z(R9)(BX*8), depth_vz(R9)(BX*8), Y8, Y13, Y2)
	VADDPS Y2, Y1, Y1

compare:
	VCMPPS    $2, Y10, Y1, Y0
	VANDPS    Y4, Y0, Y0
	VMOVDQU   block_handle(AX), Y4
	VPCMPEQD  Y14, Y4, Y2
	VPCMPEQD  Y15, Y4, Y3
	VPOR      Y3, Y2, Y2
	VPANDN    Y0, Y2, Y0
	VMOVMSKPS Y0, AX
	ANDL      R14, AX

	// Leave out the lanes beyond the range's end.
	MOVL    $8, CX
	CMPL    DX, CX
	CMOVLLT DX, CX
	MOVL    $1, R14
	SHLL    CX, R14
	DECL    R14
	ANDL    R14, AX

	VPMOVZXBD (R12)(AX*8), Y0
	VPERMD    Y4, Y0, Y4
	VPERMD    Y1, Y0, Y1
	VMOVDQU   Y4, (R10)(R13*4)
	VMOVDQU   Y1, (R11)(R13*4)
	POPCNTL   AX, AX
	ADDQ      AX, R13

	ADDL $8, BX
	SUBL $8, DX
	JG   nextBlock // R14 has all lanes then
	JMP  nextRange

done:
	VZEROUPPER
	MOVQ R13, ret+56(FP)
	RET

// func rankAVX2(n int, handles *Handle, squares *float32, order *Handle)
//
// The frame has room for maxRanked keys and as many ranks.
TEXT ·rankAVX2(SB), 0, $1024-32
	MOVQ n+0(FP), CX
	MOVQ squares+16(FP), SI
	LEAQ 0(SP), R8
	LEAQ 512(SP), R9

	// A key is a square with its index in the last seven bits, so that no two are equal.
	VPMOVZXBD ·setBits+2040(SB), Y1 // 0 to 7
	VPCMPEQD  Y2, Y2, Y2
	VPSLLD    $7, Y2, Y3
	VPSLLD    $3, Y2, Y2            // -8
	XORL      AX, AX

key:
	VPAND   (SI)(AX*4), Y3, Y0
	VPOR    Y1, Y0, Y0
	VMOVDQU Y0, (R8)(AX*4)
	VPSUBD  Y2, Y1, Y1
	ADDQ    $8, AX
	CMPQ    AX, CX
	JB      key

	// Its rank is how many keys are less.
	XORL AX, AX

sixteen:
	VMOVDQU (R8)(AX*4), Y0
	VMOVDQU 32(R8)(AX*4), Y1
	VPXOR   Y2, Y2, Y2
	VPXOR   Y3, Y3, Y3
	MOVQ    CX, BX

count:
	VPBROADCASTD -4(R8)(BX*4), Y4
	VPCMPGTD     Y4, Y0, Y5
	VPCMPGTD     Y4, Y1, Y4
	VPSUBD       Y5, Y2, Y2
	VPSUBD       Y4, Y3, Y3
	DECQ         BX
	JNZ          count
	VMOVDQU      Y2, (R9)(AX*4)
	VMOVDQU      Y3, 32(R9)(AX*4)
	ADDQ         $16, AX
	CMPQ         AX, CX
	JB           sixteen
	VZEROUPPER

	MOVQ handles+8(FP), SI
	MOVQ order+24(FP), DI

place:
	MOVL -4(R9)(CX*4), AX
	MOVL -4(SI)(CX*4), BX
	MOVL BX, (DI)(AX*4)
	DECQ CX
	JNZ  place
	RET
