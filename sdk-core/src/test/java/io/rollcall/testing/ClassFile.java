package io.rollcall.testing;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a compiled class declares, and what it refers to, without loading it. Names are internal ones, as
 * {@code java/lang/String}.
 *
 * @param supertypes its superclass and its interfaces
 * @param members its fields and methods, as {@code name:descriptor}
 * @param classes the classes that it names
 * @param uses the members of classes that it uses
 * @see <a href="https://docs.oracle.com/javase/specs/jvms/se17/html/jvms-4.html">The class file format</a>
 */
record ClassFile(String name, List<String> supertypes, Set<String> members, Set<String> classes, Set<Use> uses) {
    private static final int MAGIC_AND_VERSION = 8;

    /** A reference to a field or method of a class. The member has the form {@code name:descriptor}. */
    record Use(String owner, String member) {}

    static ClassFile read(InputStream bytes) {
        try (DataInputStream in = new DataInputStream(bytes)) {
            in.skipNBytes(MAGIC_AND_VERSION);
            Constants constants = Constants.read(in);
            in.skipNBytes(2);
            String name = constants.className(in.readUnsignedShort());
            List<String> supertypes = new ArrayList<>();
            int superclass = in.readUnsignedShort();
            if (superclass != 0) {
                supertypes.add(constants.className(superclass));
            }
            for (int remaining = in.readUnsignedShort(); remaining > 0; remaining--) {
                supertypes.add(constants.className(in.readUnsignedShort()));
            }
            Set<String> members = new HashSet<>();
            addMembers(in, constants, members);
            addMembers(in, constants, members);
            return new ClassFile(name, supertypes, members, constants.classes(), constants.uses());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void addMembers(DataInputStream in, Constants constants, Set<String> members) throws IOException {
        for (int remaining = in.readUnsignedShort(); remaining > 0; remaining--) {
            in.skipNBytes(2);
            members.add(constants.text(in.readUnsignedShort()) + ":" + constants.text(in.readUnsignedShort()));
            for (int attributes = in.readUnsignedShort(); attributes > 0; attributes--) {
                in.skipNBytes(2);
                in.skipNBytes(Integer.toUnsignedLong(in.readInt()));
            }
        }
    }

    /** The constant pool. Stores a string as is, a class as the index of its name, and a member as two indexes. */
    private record Constants(@Nullable Object[] entries) {
        private static final int TEXT = 1;
        private static final int CLASS = 7;
        private static final int FIELD = 9;
        private static final int INTERFACE_METHOD = 11;
        private static final int NAME_AND_TYPE = 12;

        private record ClassEntry(int name) {}

        private record MemberEntry(int owner, int nameAndType) {}

        private record NameAndType(int name, int descriptor) {}

        static Constants read(DataInputStream in) throws IOException {
            @Nullable Object[] entries = new Object[in.readUnsignedShort()];
            for (int i = 1; i < entries.length; i++) {
                int tag = in.readUnsignedByte();
                entries[i] = entry(tag, in);
                if (tag == 5 || tag == 6) {
                    i++; // a long or a double takes two entries
                }
            }
            return new Constants(entries);
        }

        private static @Nullable Object entry(int tag, DataInputStream in) throws IOException {
            if (tag == TEXT) {
                return in.readUTF();
            } else if (tag == CLASS) {
                return new ClassEntry(in.readUnsignedShort());
            } else if (tag >= FIELD && tag <= INTERFACE_METHOD) {
                return new MemberEntry(in.readUnsignedShort(), in.readUnsignedShort());
            } else if (tag == NAME_AND_TYPE) {
                return new NameAndType(in.readUnsignedShort(), in.readUnsignedShort());
            }
            in.skipNBytes(
                    switch (tag) {
                        case 3, 4, 17, 18 -> 4; // int, float, dynamic
                        case 5, 6 -> 8; // long, double
                        case 8, 16, 19, 20 -> 2; // string, method type, module, package
                        case 15 -> 3; // method handle
                        default -> throw new IOException("constant: " + tag + " (expected: a tag of Java 17's format)");
                    });
            return null;
        }

        private Object entryAt(int index) {
            return Objects.requireNonNull(entries[index]);
        }

        String text(int index) {
            return (String) entryAt(index);
        }

        String className(int index) {
            return text(((ClassEntry) entryAt(index)).name());
        }

        Set<String> classes() {
            Set<String> classes = new HashSet<>();
            for (Object entry : entries) {
                if (entry instanceof ClassEntry classEntry) {
                    classes.add(text(classEntry.name()));
                }
            }
            return classes;
        }

        Set<Use> uses() {
            Set<Use> uses = new HashSet<>();
            for (Object entry : entries) {
                if (entry instanceof MemberEntry member) {
                    NameAndType nameAndType = (NameAndType) entryAt(member.nameAndType());
                    uses.add(new Use(
                            className(member.owner()),
                            text(nameAndType.name()) + ":" + text(nameAndType.descriptor())));
                }
            }
            return uses;
        }
    }
}
