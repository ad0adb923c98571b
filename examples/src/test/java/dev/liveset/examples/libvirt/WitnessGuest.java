package dev.liveset.examples.libvirt;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * A guest of one boot sector, and the judge of its log. Three times a second the guest reads a counter from its disk,
 * writes it back one higher, and then logs its instance and the counter. All instances append to one log.
 */
final class WitnessGuest {
    private static final String PROGRAM = """
            31c0                  xor  ax, ax
            8ed8                  mov  ds, ax
            8ed0                  mov  ss, ax
            bc007c                mov  sp, 0x7c00
            fb                    sti
            0f31                  rdtsc                     ; the time is the instance's id
            6689c5                mov  ebp, eax
            ba0206                mov  dx, 0x602            ; let the power button be seen
            b80001                mov  ax, 0x100
            ef                    out  dx, ax
            b442          count:  mov  ah, 0x42             ; read sector 1
            bb0100                mov  bx, 0x1
            e85a00                call disk
            66ff060080            inc  dword [0x8000]
            8b1e0080              mov  bx, word [0x8000]
            c1e307                shl  bx, 0x7              ; write to a new cluster
            80cb02                or   bl, 0x2
            b443                  mov  ah, 0x43
            e84600                call disk
            b443                  mov  ah, 0x43
            bb0100                mov  bx, 0x1
            e83e00                call disk
            baf803                mov  dx, 0x3f8            ; log to the serial port
            6689eb                mov  ebx, ebp
            e82400                call print
            668b1e0080            mov  ebx, dword [0x8000]
            e81c00                call print
            b00a                  mov  al, 0xa
            ee                    out  dx, al
            f4                    hlt
            f4                    hlt
            f4                    hlt
            f4                    hlt
            f4                    hlt
            f4                    hlt
            ba0006                mov  dx, 0x600            ; the power button
            ed                    in   ax, dx
            f6c401                test ah, 0x1
            74b9                  je   count
            ba0406                mov  dx, 0x604
            b80020                mov  ax, 0x2000
            ef                    out  dx, ax
            f4            off:    hlt
            ebfd                  jmp  off
            b90800        print:  mov  cx, 0x8
            66c1c304      digit:  rol  ebx, 0x4
            88d8                  mov  al, bl
            240f                  and  al, 0xf
            0461                  add  al, 0x61
            ee                    out  dx, al
            e2f3                  loop digit
            c3                    ret
            891e967c      disk:   mov  word [sector], bx
            c706907c0100          mov  word [packet+2], 0x1
            b000                  mov  al, 0x0
            b280                  mov  dl, 0x80
            be8e7c                mov  si, packet
            cd13                  int  0x13
            72d7                  jb   off
            c3                    ret
            1000010000800000 packet: db 16, 0, 1, 0, 0, 0x80, 0, 0; the sector follows
            """;

    /** Stands at 0xa0, and is called in place of the four bytes of {@code int 0x13} and {@code jb off}. */
    private static final String RETRY = """
            50            retry:  push ax
            cd13                  int  0x13
            58                    pop  ax
            7309                  jnb  done
            f4                    hlt
            c706907c0100          mov  word [packet+2], 0x1
            ebf1                  jmp  retry
            c3            done:   ret
            """;

    private WitnessGuest() {}

    /** Returns the start of its disk, which needs 32 MiB. */
    static byte[] bootSector() {
        byte[] sector = Arrays.copyOf(assemble(PROGRAM), 512);
        sector[510] = 0x55;
        sector[511] = (byte) 0xaa;
        return sector;
    }

    /** Like {@link #bootSector}, for a guest that repeats a failed request instead of giving up. */
    static byte[] retryingBootSector() {
        return ByteBuffer.wrap(bootSector())
                .put(0x89, assemble("e8140090 call retry"))
                .put(0xa0, assemble(RETRY))
                .array();
    }

    /** Like {@link #retryingBootSector}, without a pause between the attempts. */
    static byte[] floodingBootSector() {
        return ByteBuffer.wrap(retryingBootSector())
                .put(0xa6, assemble("90 nop"))
                .array();
    }

    private static byte[] assemble(String listing) {
        StringBuilder code = new StringBuilder();
        listing.lines().forEach(line -> code.append(line, 0, line.indexOf(' ')));
        return HexFormat.of().parseHex(code);
    }

    /** The disk writes through, so that whatever is in the log outlasts a power cut. */
    static String definition(String name, String uuid, Path disk, Path log) {
        return """
                <domain type='qemu'>
                  <name>%s</name>%s
                  <memory unit='MiB'>16</memory>
                  <os><type arch='x86_64' machine='pc'>hvm</type><boot dev='hd'/></os>
                  <features><acpi/></features>
                  <devices>
                    <disk type='file' device='disk'>
                      <driver name='qemu' type='qcow2' cache='directsync'/>
                      <source file='%s'/>
                      <target dev='vda' bus='virtio'/>
                    </disk>
                    <serial type='file'><source path='%s' append='on'/></serial>
                    <controller type='usb' model='none'/>
                    <memballoon model='none'/>
                  </devices>
                </domain>
                """.formatted(name, uuid.isEmpty() ? "" : "<uuid>" + uuid + "</uuid>", disk, log);
    }

    /** Returns the complete lines. Each has an instance and a counter, in eight digits from a to p. */
    static List<String> lines(Path log) throws IOException {
        return Files.exists(log)
                ? Files.readString(log, StandardCharsets.ISO_8859_1)
                        .lines()
                        .filter(line -> line.matches("[a-p]{16}"))
                        .toList()
                : List.of();
    }

    /** Returns how many instances have written. */
    static long boots(List<String> lines) {
        return lines.stream().map(line -> line.substring(0, 8)).distinct().count();
    }

    /** Returns the harm that the log shows. */
    static List<String> judge(List<String> lines) {
        List<String> harm = new ArrayList<>();
        Set<String> replaced = new HashSet<>();
        for (int i = 1; i < lines.size(); i++) {
            String before = lines.get(i - 1);
            String now = lines.get(i);
            if (!now.startsWith(before.substring(0, 8))) {
                replaced.add(before.substring(0, 8));
            }
            if (replaced.contains(now.substring(0, 8))) {
                return List.of("two writers");
            } else if (harm.isEmpty() && counter(now) <= counter(before)) {
                harm.add("the counter went back from " + counter(before) + " to " + counter(now));
            }
        }
        return harm;
    }

    private static long counter(String line) {
        return line.substring(8).chars().asLongStream().reduce(0, (sum, digit) -> sum * 16 + digit - 'a');
    }
}
