package io.millrace.endpoint.kafka;

import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Message;

/**
 * The fields of one of Kafka's message classes that hold error codes, directly or in entries. The
 * classes have no type in common for them, and kafka-clients counts errors only into new maps.
 *
 * <p>Threading: thread-safe.
 */
final class ErrorFields {
  private static final short NONE = 0;
  private static final ClassValue<ErrorFields> OF_CLASS =
      new ClassValue<>() {
        @Override
        protected ErrorFields computeValue(Class<?> type) {
          return new ErrorFields(type);
        }
      };

  private final List<Method> codes = new ArrayList<>();
  private final List<Method> messages = new ArrayList<>();
  private final List<Method> entries = new ArrayList<>();

  private ErrorFields(Class<?> type) {
    for (Method getter : type.getDeclaredMethods()) {
      if (getter.getParameterCount() > 0) {
        continue;
      }
      // A topic is created even if its settings may not be shown (topicConfigErrorCode).
      if (getter.getName().matches("errorCode|partitionErrorCode")) {
        codes.add(getter);
      } else if (getter.getName().equals("errorMessage")) {
        messages.add(getter);
      } else if (Collection.class.isAssignableFrom(getter.getReturnType()) && hasCodes(getter)) {
        entries.add(getter);
      }
    }
  }

  /** Whether the elements of a list, or of one of the generated collections, have error codes. */
  private static boolean hasCodes(Method getter) {
    Type collection =
        getter.getReturnType() == List.class
            ? getter.getGenericReturnType()
            : getter.getReturnType().getGenericSuperclass();
    return collection instanceof ParameterizedType generic
        && generic.getActualTypeArguments()[0] instanceof Class<?> element
        && Message.class.isAssignableFrom(element)
        && !(OF_CLASS.get(element).codes.isEmpty() && OF_CLASS.get(element).entries.isEmpty());
  }

  /** The code of the whole response, or else the first of its entries that is not 0. */
  static short firstError(ApiMessage response) {
    // These two are the hot path, where reflection would allocate.
    if (response instanceof ProduceResponseData produced) {
      return ofProduce(produced);
    } else if (response instanceof FetchResponseData fetched) {
      return ofFetch(fetched);
    }
    try {
      return search(response);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read the errors of " + response.getClass(), e);
    }
  }

  private static short ofProduce(ProduceResponseData produced) {
    short code = NONE;
    for (TopicProduceResponse topic : produced.responses()) {
      for (int i = 0; code == NONE && i < topic.partitionResponses().size(); i++) {
        code = topic.partitionResponses().get(i).errorCode();
      }
    }
    return code;
  }

  private static short ofFetch(FetchResponseData fetched) {
    short code = fetched.errorCode();
    for (int topic = 0; code == NONE && topic < fetched.responses().size(); topic++) {
      List<FetchResponseData.PartitionData> partitions =
          fetched.responses().get(topic).partitions();
      for (int i = 0; code == NONE && i < partitions.size(); i++) {
        code = partitions.get(i).errorCode();
      }
    }
    return code;
  }

  private static short search(Object message) throws ReflectiveOperationException {
    ErrorFields fields = OF_CLASS.get(message.getClass());
    for (Method getter : fields.codes) {
      short code = (short) getter.invoke(message);
      if (code != NONE) {
        return code;
      }
    }
    for (Method getter : fields.entries) {
      if (getter.invoke(message) instanceof Collection<?> all) {
        for (Object entry : all) {
          short code = search(entry);
          if (code != NONE) {
            return code;
          }
        }
      }
    }
    return NONE;
  }

  /** The error message of the whole response, or else the first of its entries. */
  static Optional<String> firstMessage(Object response) {
    ErrorFields fields = OF_CLASS.get(response.getClass());
    try {
      for (Method getter : fields.messages) {
        if (getter.invoke(response) instanceof String text && !text.isEmpty()) {
          return Optional.of(text);
        }
      }
      List<Object> entries = new ArrayList<>();
      for (Method getter : fields.entries) {
        if (getter.invoke(response) instanceof Collection<?> all) {
          entries.addAll(all);
        }
      }
      return entries.stream().flatMap(entry -> firstMessage(entry).stream()).findFirst();
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot read the errors of " + response.getClass(), e);
    }
  }
}
