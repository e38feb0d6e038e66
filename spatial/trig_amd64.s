//go:build !purego

#include "textflag.h"

// trigNumbers, which R8 points to.
#define NUMBER(i) ((i)*32)(R8)
#define SIGN NUMBER(0)
#define ONE NUMBER(1)
#define HALF NUMBER(2)
#define INFINITY NUMBER(3)
#define LARGE_ANGLE NUMBER(4)
#define PER_OCTANT NUMBER(5)
#define OCTANT(i) NUMBER(6+i)
#define SINE 9
#define COSINE 15
#define NUMERATOR 21
#define DENOMINATOR 26
#define MIDDLE_FROM NUMBER(31)
#define STEEP_FROM NUMBER(32)
#define HALF_PI NUMBER(33)
#define HALF_PI_REST NUMBER(34)
#define PI NUMBER(35)
#define MINUS_ONE NUMBER(36)

// Comparisons, which are false for NaN.
#define LESS $0x11
#define LESS_OR_EQUAL $0x12
#define GREATER $0x1e

// STEP is sum = sum*z + NUMBER(i).
#define STEP(i, z, sum) \
	VMULPD z, sum, sum \
	VADDPD NUMBER(i), sum, sum

#define FOUR_STEPS(i, z, sum) \
	STEP(i+1, z, sum) \
	STEP(i+2, z, sum) \
	STEP(i+3, z, sum) \
	STEP(i+4, z, sum)

// func sincosFast(x, sin, cos []float64) int
TEXT ·sincosFast(SB), NOSPLIT, $0-80
	MOVQ     x_base+0(FP), SI
	MOVQ     x_len+8(FP), CX
	MOVQ     sin_base+24(FP), DI
	MOVQ     cos_base+48(FP), DX
	MOVQ     ·trigNumbers(SB), R8
	VMOVUPD  SIGN, Y14
	VMOVUPD  ONE, Y13
	VPCMPEQD X12, X12, X12
	XORL     AX, AX

next:
	CMPQ      AX, CX
	JAE       done
	VMOVUPD   (SI)(AX*8), Y0
	VANDNPD   Y0, Y14, Y1
	VCMPPD    LESS, LARGE_ANGLE, Y1, Y2
	VMOVMSKPD Y2, BX
	CMPL      BX, $15
	JNE       done

	// X2 is the nearest even octant, Y1 the angle from there, Y3 its square.
	VMULPD      PER_OCTANT, Y1, Y2
	VCVTTPD2DQY Y2, X2
	VPSUBD      X12, X2, X2
	VPSRLD      $1, X2, X2
	VPSLLD      $1, X2, X2
	VCVTDQ2PD   X2, Y3
	VMULPD      OCTANT(0), Y3, Y4
	VSUBPD      Y4, Y1, Y1
	VMULPD      OCTANT(1), Y3, Y4
	VSUBPD      Y4, Y1, Y1
	VMULPD      OCTANT(2), Y3, Y4
	VSUBPD      Y4, Y1, Y1
	VMULPD      Y1, Y1, Y3

	// Y4 is its sine.
	VMOVUPD NUMBER(SINE), Y4
	FOUR_STEPS(SINE, Y3, Y4)
	STEP(SINE+5, Y3, Y4)
	VMULPD  Y3, Y1, Y6
	VMULPD  Y6, Y4, Y4
	VADDPD  Y1, Y4, Y4

	// Y5 is its cosine.
	VMOVUPD NUMBER(COSINE), Y5
	FOUR_STEPS(COSINE, Y3, Y5)
	STEP(COSINE+5, Y3, Y5)
	VMULPD  Y3, Y3, Y6
	VMULPD  Y6, Y5, Y5
	VMULPD  HALF, Y3, Y6
	VSUBPD  Y6, Y13, Y6
	VADDPD  Y6, Y5, Y5

	// A quarter of a turn (the sign of Y6) swaps them, half a turn (that of Y7) negates them.
	VPMOVZXDQ X2, Y2
	VPSLLQ    $62, Y2, Y6
	VPSLLQ    $61, Y2, Y7
	VBLENDVPD Y6, Y5, Y4, Y1
	VBLENDVPD Y6, Y4, Y5, Y2
	VXORPD    Y7, Y0, Y0
	VANDPD    Y14, Y0, Y0
	VXORPD    Y0, Y1, Y1
	VXORPD    Y7, Y6, Y6
	VANDPD    Y14, Y6, Y6
	VXORPD    Y6, Y2, Y2
	VMOVUPD   Y1, (DI)(AX*8)
	VMOVUPD   Y2, (DX)(AX*8)
	ADDQ      $4, AX
	JMP       next

done:
	VZEROUPPER
	MOVQ AX, ret+72(FP)
	RET

// func atan2Fast(y, x, angle []float64) int
TEXT ·atan2Fast(SB), NOSPLIT, $0-80
	MOVQ    y_base+0(FP), SI
	MOVQ    y_len+8(FP), CX
	MOVQ    x_base+24(FP), DX
	MOVQ    angle_base+48(FP), DI
	MOVQ    ·trigNumbers(SB), R8
	VMOVUPD SIGN, Y14
	VMOVUPD ONE, Y13
	VXORPD  Y12, Y12, Y12
	XORL    AX, AX

next:
	CMPQ    AX, CX
	JAE     done
	VMOVUPD (SI)(AX*8), Y0
	VMOVUPD (DX)(AX*8), Y1

	// It is usual that x*y is finite, and that it is not 0 or x is positive.
	VMULPD    Y1, Y0, Y2
	VANDNPD   Y2, Y14, Y2
	VCMPPD    LESS, INFINITY, Y2, Y3
	VMAXPD    Y1, Y2, Y2
	VCMPPD    GREATER, Y12, Y2, Y2
	VANDPD    Y3, Y2, Y2
	VMOVMSKPD Y2, BX
	CMPL      BX, $15
	JNE       done

	// Y2 is the slope s; in the middle range (s-1)/(s+1), from pi/4; in the steep one -1/s, from
	// pi/2. Y3 is 0, 1/2 or 1 by that.
	VDIVPD    Y1, Y0, Y0
	VANDNPD   Y0, Y14, Y2
	VCMPPD    GREATER, MIDDLE_FROM, Y2, Y3
	VCMPPD    GREATER, STEEP_FROM, Y2, Y4
	VANDPD    Y13, Y3, Y5
	VSUBPD    Y5, Y2, Y5
	VANDPD    Y2, Y3, Y6
	VADDPD    Y13, Y6, Y6
	VBLENDVPD Y4, MINUS_ONE, Y5, Y5
	VBLENDVPD Y4, Y2, Y6, Y6
	VDIVPD    Y6, Y5, Y2
	VANDPD    HALF, Y3, Y3
	VBLENDVPD Y4, Y13, Y3, Y3

	// Y5 is the arc tangent of y/x.
	VMULPD  Y2, Y2, Y4
	VMOVUPD NUMBER(NUMERATOR), Y5
	FOUR_STEPS(NUMERATOR, Y4, Y5)
	VMULPD  Y4, Y5, Y5
	VADDPD  NUMBER(DENOMINATOR), Y4, Y6
	FOUR_STEPS(DENOMINATOR, Y4, Y6)
	VDIVPD  Y6, Y5, Y5
	VMULPD  Y2, Y5, Y5
	VADDPD  Y2, Y5, Y5
	VMULPD  HALF_PI, Y3, Y6
	VADDPD  Y6, Y5, Y5
	VMULPD  HALF_PI_REST, Y3, Y6
	VADDPD  Y6, Y5, Y5
	VANDPD  Y14, Y0, Y0
	VXORPD  Y0, Y5, Y5

	// Half a turn further where x is negative.
	VCMPPD    LESS_OR_EQUAL, Y12, Y5, Y6
	VANDNPD   Y14, Y6, Y6
	VXORPD    PI, Y6, Y6
	VADDPD    Y6, Y5, Y6
	VBLENDVPD Y1, Y6, Y5, Y5
	VMOVUPD   Y5, (DI)(AX*8)
	ADDQ      $4, AX
	JMP       next

done:
	VZEROUPPER
	MOVQ AX, ret+72(FP)
	RET
