package io.millrace.schema.format;

import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.ProtoType;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Copies of {@code .proto} files without the two things that Wire's linker refuses and Confluent's
 * registry accepts: options that nothing declares are left out, and a group becomes a field with a
 * nested message, behind the other nested messages.
 *
 * <p>Threading: one thread, one schema.
 */
final class LinkableFiles {
  private static final Pattern WORD_START = Pattern.compile("(?:_+|^)(.?)");

  private final Set<String> undeclaredOptions;
  private final boolean expandsMaps;
  private final Set<Location> groups = new HashSet<>();

  LinkableFiles(Set<String> undeclaredOptions) {
    this(undeclaredOptions, false);
  }

  private LinkableFiles(Set<String> undeclaredOptions, boolean expandsMaps) {
    this.undeclaredOptions = undeclaredOptions;
    this.expandsMaps = expandsMaps;
  }

  /** Copies in which each map is also spelled out as protoc compiles it: as a list of entries. */
  LinkableFiles withMapsExpanded() {
    return new LinkableFiles(undeclaredOptions, true);
  }

  /** A built-in file, which has neither groups nor undeclared options. */
  ProtoFileElement ofBuiltIn(ProtoFileElement file) {
    return expandsMaps ? of(file) : file;
  }

  /** Whether a field of a copy stands for a group. */
  boolean isGroup(Field field) {
    return groups.contains(field.getLocation());
  }

  ProtoFileElement of(ProtoFileElement file) {
    return new ProtoFileElement(
        file.getLocation(),
        file.getPackageName(),
        file.getSyntax(),
        file.getImports(),
        file.getPublicImports(),
        file.getWeakImports(),
        file.getTypes().stream().map(this::type).toList(),
        file.getServices().stream().map(this::service).toList(),
        file.getExtendDeclarations().stream().map(this::extend).toList(),
        declared(file.getOptions()));
  }

  private List<OptionElement> declared(List<OptionElement> options) {
    return options.stream().filter(one -> !undeclaredOptions.contains(one.getName())).toList();
  }

  private TypeElement type(TypeElement type) {
    return type instanceof MessageElement message
        ? message(message)
        : enumeration((EnumElement) type);
  }

  private MessageElement message(MessageElement message) {
    List<TypeElement> nested = new ArrayList<>();
    message.getNestedTypes().forEach(type -> nested.add(type(type)));
    List<FieldElement> fields = fields(message.getFields(), message.getGroups(), nested);
    List<OneOfElement> oneOfs = new ArrayList<>();
    message.getOneOfs().forEach(oneOf -> oneOfs.add(oneOf(oneOf, nested)));
    if (expandsMaps) {
      fields.replaceAll(field -> expanded(field, nested));
    }
    return new MessageElement(
        message.getLocation(),
        message.getName(),
        "",
        nested,
        declared(message.getOptions()),
        message.getReserveds(),
        fields,
        oneOfs,
        message.getExtensions(),
        List.of(),
        message.getExtendDeclarations().stream().map(this::extend).toList());
  }

  /** A map as a repeated field, whose entry is added to the nested types; other fields stay. */
  private static FieldElement expanded(FieldElement field, List<TypeElement> nested) {
    ProtoType type = ProtoType.get(field.getType());
    if (!type.isMap()) {
      return field;
    }
    String name =
        WORD_START.matcher(field.getName()).replaceAll(at -> at.group(1).toUpperCase(Locale.ROOT))
            + "Entry";
    String entry =
        "syntax = 'proto3'; message %s { option map_entry = true; %s key = 1; %s value = 2; }"
            .formatted(name, type.getKeyType(), type.getValueType());
    nested.addAll(ProtobufSchema.parseFile(field.getLocation().getPath(), entry).getTypes());
    return field.copy(
        field.getLocation(),
        Field.Label.REPEATED,
        name,
        field.getName(),
        field.getDefaultValue(),
        field.getJsonName(),
        field.getTag(),
        "",
        field.getOptions());
  }

  private OneOfElement oneOf(OneOfElement oneOf, List<TypeElement> nested) {
    if (oneOf.getFields().isEmpty() && !oneOf.getGroups().isEmpty()) {
      // Wire leaves such a oneof out of the text that would be stored.
      throw new IllegalArgumentException(
          "the oneof " + oneOf.getName() + " has only groups; make one of them a message");
    }
    return new OneOfElement(
        oneOf.getName(),
        "",
        fields(oneOf.getFields(), oneOf.getGroups(), nested),
        List.of(),
        declared(oneOf.getOptions()),
        oneOf.getLocation());
  }

  /** The fields, and one for each group, whose message is added to the nested types. */
  private List<FieldElement> fields(
      List<FieldElement> fields, List<GroupElement> groupsBeside, List<TypeElement> nested) {
    List<FieldElement> all = new ArrayList<>(fields(fields));
    for (GroupElement group : groupsBeside) {
      groups.add(group.getLocation());
      nested.add(messageOf(group));
      all.add(
          new FieldElement(
              group.getLocation(),
              group.getLabel(),
              group.getName(),
              group.getName().toLowerCase(Locale.ROOT),
              null,
              null,
              group.getTag(),
              "",
              List.of()));
    }
    return all;
  }

  private MessageElement messageOf(GroupElement group) {
    return new MessageElement(
        group.getLocation(),
        group.getName(),
        "",
        List.of(),
        List.of(),
        List.of(),
        fields(group.getFields()),
        List.of(),
        List.of(),
        List.of(),
        List.of());
  }

  private List<FieldElement> fields(List<FieldElement> fields) {
    return fields.stream()
        .map(field -> ProtobufText.withOptions(field, declared(field.getOptions())))
        .toList();
  }

  private EnumElement enumeration(EnumElement type) {
    List<EnumConstantElement> constants = new ArrayList<>();
    for (EnumConstantElement one : type.getConstants()) {
      constants.add(
          new EnumConstantElement(
              one.getLocation(), one.getName(), one.getTag(), "", declared(one.getOptions())));
    }
    return new EnumElement(
        type.getLocation(),
        type.getName(),
        "",
        declared(type.getOptions()),
        constants,
        type.getReserveds());
  }

  private ExtendElement extend(ExtendElement extend) {
    return new ExtendElement(
        extend.getLocation(), extend.getName(), "", fields(extend.getFields()));
  }

  private ServiceElement service(ServiceElement service) {
    return new ServiceElement(
        service.getLocation(),
        service.getName(),
        "",
        service.getRpcs().stream().map(this::rpc).toList(),
        declared(service.getOptions()));
  }

  private RpcElement rpc(RpcElement rpc) {
    return new RpcElement(
        rpc.getLocation(),
        rpc.getName(),
        "",
        rpc.getRequestType(),
        rpc.getResponseType(),
        rpc.getRequestStreaming(),
        rpc.getResponseStreaming(),
        declared(rpc.getOptions()));
  }
}
