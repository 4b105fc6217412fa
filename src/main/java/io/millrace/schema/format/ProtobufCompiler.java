package io.millrace.schema.format;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.squareup.wire.schema.ErrorCollector;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Linker;
import com.squareup.wire.schema.Loader;
import com.squareup.wire.schema.MessageType;
import com.squareup.wire.schema.ProtoFile;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.SchemaException;
import com.squareup.wire.schema.internal.SchemaEncoder;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A compiler of one {@code .proto} file, which finds its imports among the references of the schema
 * and the {@link BuiltInImports}, never on a disk.
 *
 * <p>Threading: one thread.
 */
final class ProtobufCompiler {
  private static final String NAME = "schema.proto";
  private static final Pattern UNDECLARED =
      Pattern.compile("(?m)^unable to resolve option (\\S+)$");

  private final Map<String, String> references = new HashMap<>();
  private final Map<String, FileDescriptor> compiled = new HashMap<>(BuiltInImports.STANDARD);
  private LinkableFiles files = new LinkableFiles(Set.of());

  ProtobufCompiler(List<SchemaSource.Reference> references) {
    references.forEach(reference -> this.references.put(reference.name(), reference.text()));
  }

  /** A path for the file itself, which none of its imports has. */
  String ownPath() {
    String path = NAME;
    while (references.containsKey(path)) {
      path = "_" + path;
    }
    return path;
  }

  /** Compiles a file; throws one of several runtime exceptions of Wire if it is not valid. */
  FileDescriptor compile(ProtoFileElement file)
      throws InvalidProtocolBufferException, DescriptorValidationException {
    Schema schema;
    try {
      schema = link(file);
    } catch (SchemaException e) {
      // Wire tells only in its message which options it does not find.
      Set<String> undeclared =
          UNDECLARED
              .matcher(String.valueOf(e.getMessage()))
              .results()
              .map(found -> found.group(1))
              .collect(Collectors.toSet());
      if (undeclared.isEmpty()) {
        throw e;
      }
      files = new LinkableFiles(undeclared);
      schema = link(file);
    }
    String path = file.getLocation().getPath();
    try {
      return describe(path, schema, new SchemaEncoder(schema));
    } catch (IllegalStateException e) {
      if (!String.valueOf(e.getMessage()).startsWith("not implemented: map<")) {
        throw e;
      }
      // Wire cannot encode a map in the value of an option, but a list of entries.
      files = files.withMapsExpanded();
      schema = link(file);
      return describe(path, schema, new SchemaEncoder(schema));
    }
  }

  private Schema link(ProtoFileElement file) {
    ErrorCollector errors = new ErrorCollector();
    // Packages may import each other, and imports are linked as a whole.
    Linker linker = new Linker(new Imports(errors), errors, true, true);
    return linker.link(List.of(ProtoFile.Companion.get(files.of(file))));
  }

  /** Finds imports in memory. */
  private final class Imports implements Loader {
    private final ErrorCollector errors;

    Imports(ErrorCollector errors) {
      this.errors = errors;
    }

    @Override
    public ProtoFile load(String path) {
      String text = references.get(path);
      if (text != null) {
        return ProtoFile.Companion.get(files.of(ProtobufSchema.parseFile(path, text)));
      }
      Optional<ProtoFileElement> builtIn = BuiltInImports.find(path);
      if (builtIn.isPresent()) {
        return ProtoFile.Companion.get(files.ofBuiltIn(builtIn.get()));
      }
      errors.plusAssign("the import " + path + " is not among the references of the schema");
      return ProtoFile.Companion.get(ProtoFileElement.empty(path));
    }

    @Override
    public Loader withErrors(ErrorCollector other) {
      return new Imports(other);
    }
  }

  private FileDescriptor describe(String path, Schema schema, SchemaEncoder encoder)
      throws InvalidProtocolBufferException, DescriptorValidationException {
    FileDescriptor known = compiled.get(path);
    if (known != null) {
      return known;
    }
    FileDescriptorProto.Builder file =
        FileDescriptorProto.parseFrom(encoder.encode(schema.protoFile(path)).toByteArray())
            .toBuilder();
    String prefix = file.getPackage().isEmpty() ? "" : file.getPackage() + ".";
    file.getMessageTypeBuilderList().forEach(type -> complete(type, prefix, schema));
    List<FileDescriptor> imports = new ArrayList<>();
    for (String imported : file.getDependencyList()) {
      imports.add(describe(imported, schema, encoder));
    }
    FileDescriptor descriptor =
        FileDescriptor.buildFrom(file.build(), imports.toArray(new FileDescriptor[0]));
    compiled.put(path, descriptor);
    return descriptor;
  }

  /** Adds what Wire's encoder leaves out: JSON names, and that a field is a group. */
  private void complete(DescriptorProto.Builder message, String prefix, Schema schema) {
    String name = prefix + message.getName();
    if (schema.getType(name) instanceof MessageType type) {
      for (FieldDescriptorProto.Builder field : message.getFieldBuilderList()) {
        Field declared = type.field(field.getName());
        if (declared != null && declared.getDeclaredJsonName() != null) {
          field.setJsonName(declared.getDeclaredJsonName());
        }
        if (declared != null && files.isGroup(declared)) {
          field.setType(FieldDescriptorProto.Type.TYPE_GROUP);
        }
      }
    }
    message.getNestedTypeBuilderList().forEach(type -> complete(type, name + ".", schema));
  }
}
