package dev.liveset.tools.lab;

import dev.liveset.VmId;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * A 151-byte guest that needs no operating system. It boots within a second and increments a counter on its disk four
 * times a second. It powers off when the power button is pressed or when it finds that command on the disk. If another
 * instance writes to the same disk, the VM is running twice, and the guest records that.
 *
 * <pre>
 *  sector  0 this program
 *          1 id of the instance that counted last (4 bytes), count (4 bytes)
 *          2 what another instance had written into sector 1 while this one ran
 *          3 a command for the guest: 'H' halts it, 'P' lets it panic
 * </pre>
 */
public final class CountingGuest {
    static final int SECTOR_BYTES = 512;

    private static final String PROGRAM = """
            31c0            xor  ax, ax
            8ed8            mov  ds, ax
            8ed0            mov  ss, ax
            bc007c          mov  sp, 0x7c00
            fb              sti
            0f31            rdtsc                   ; the time is the instance's id
            6689c5          mov  ebp, eax
            ba0206          mov  dx, 0x602          ; let the power button be seen
            b80001          mov  ax, 0x100
            ef              out  dx, ax
            31ff            xor  di, di
            b80142  count:  mov  ax, 0x4201         ; read sector 1
            e85e00          call disk
            66392e0080      cmp  [0x8000], ebp
            740a            je   write
            85ff            test di, di             ; the first time it is a former instance's
            7406            jz   write
            b80243          mov  ax, 0x4302         ; write sector 2
            e84d00          call disk
            47      write:  inc  di
            66892e0080      mov  [0x8000], ebp
            66ff060480      inc  dword [0x8004]
            b80143          mov  ax, 0x4301         ; write sector 1
            e83c00          call disk
            b80342          mov  ax, 0x4203         ; read sector 3
            e83600          call disk
            8a1e0080        mov  bl, [0x8000]
            84db            test bl, bl
            7416            jz   button
            c606008000      mov  byte [0x8000], 0   ; an order is for one instance
            b80343          mov  ax, 0x4303
            e82300          call disk
            80fb50          cmp  bl, 'P'
            7515            jne  off
            ba0505          mov  dx, 0x505          ; the panic device
            b001            mov  al, 1
            ee              out  dx, al
            ba0006  button: mov  dx, 0x600
            ed              in   ax, dx
            f6c401          test ah, 1
            7506            jnz  off
            f4              hlt                     ; until the next tick, of which there are 18 a second
            f4              hlt
            f4              hlt
            f4              hlt
            eba5            jmp  count
            ba0406  off:    mov  dx, 0x604
            b80020          mov  ax, 0x2000
            ef              out  dx, ax
            ebf7            jmp  off
            a28f7c  disk:   mov  [sector], al       ; AL the sector, AH what to do with it
            b280            mov  dl, 0x80
            be877c          mov  si, packet
            cd13            int  0x13
            c3              ret
            1000010000800000    packet: db 16, 0, 1, 0, 0, 0x80, 0, 0
            0000000000000000    sector: dq 0
            """;

    private CountingGuest() {}

    /** The libvirt domain that boots from this disk. */
    public static String definition(VmId vm, String name, Path socket) {
        return """
                <domain type='qemu'>
                  <name>%s</name>
                  <uuid>%s</uuid>
                  <memory unit='MiB'>16</memory>
                  <vcpu>1</vcpu>
                  <os><type arch='x86_64' machine='pc'>hvm</type><boot dev='hd'/></os>
                  <features><acpi/></features>
                  <on_crash>destroy</on_crash>
                  <devices>
                    <disk type='network' device='disk'>
                      <driver name='qemu' type='raw' cache='none'/>
                      <source protocol='nbd'><host transport='unix' socket='%s'/></source>
                      <target dev='vda' bus='virtio'/>
                    </disk>
                    <controller type='usb' model='none'/>
                    <panic model='isa'/>
                    <memballoon model='none'/>
                  </devices>
                </domain>
                """.formatted(name, vm, socket);
    }

    /** The first sector of its disk. */
    public static byte[] bootSector() {
        StringBuilder code = new StringBuilder();
        PROGRAM.lines().forEach(line -> code.append(line, 0, line.indexOf(' ')));
        byte[] sector = Arrays.copyOf(HexFormat.of().parseHex(code), SECTOR_BYTES);
        sector[SECTOR_BYTES - 2] = 0x55; // The firmware boots a disk only with this signature.
        sector[SECTOR_BYTES - 1] = (byte) 0xaa;
        return sector;
    }
}
